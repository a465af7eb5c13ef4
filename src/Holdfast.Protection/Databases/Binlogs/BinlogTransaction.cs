namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>A complete transaction in a binary log file.</summary>
/// <param name="Gtid">Null if it is anonymous or has a tag.</param>
/// <param name="Time">When it was committed.</param>
/// <param name="IsTimeExact">False for MariaDB, whose log has whole seconds.</param>
internal readonly record struct BinlogTransaction(
    long Start,
    long End,
    Gtid? Gtid,
    DateTimeOffset Time,
    bool IsTimeExact
)
{
    /// <summary>Gets the ID of the server on which it was first committed.</summary>
    public uint Server { get; init; }

    /// <summary>Whether it may have been committed after a time.</summary>
    public bool MayFollow(DateTimeOffset time) => (IsTimeExact ? Time : Time.AddSeconds(1)) > time;
}
