namespace Holdfast.Protection.Databases.Postgres;

/// <summary>The files of one WAL snapshot.</summary>
/// <param name="Spool">The spool that messages name.</param>
/// <param name="Paths">The files.</param>
internal sealed record WalBatch(WalSpool Spool, IReadOnlyList<string> Paths)
{
    /// <summary>Gets the times that replace the modification times of some files, by name.</summary>
    public IReadOnlyDictionary<string, DateTimeOffset> WrittenAt { get; init; } =
        new Dictionary<string, DateTimeOffset>();

    /// <summary>Gets further facts of the snapshot.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Details { get; init; } = [];
}
