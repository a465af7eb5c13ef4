namespace Holdfast.Model.Points;

/// <summary>Data that backups no longer have, although nobody deleted or excluded it (ADR 191).</summary>
/// <param name="IsMount">Whether its mount is gone. Otherwise a rule has begun to skip it.</param>
/// <param name="Since">The time of the last snapshot that has it.</param>
/// <param name="LastId">The short ID of that snapshot, in the vault that it was backed up to.</param>
public sealed record Dropout(string Path, bool IsMount, DateTimeOffset Since, string LastId)
{
    private const int MostNamed = 5;

    /// <summary>Gets the cause, worded to follow the path.</summary>
    [System.Text.Json.Serialization.JsonIgnore]
    public string Reason =>
        $"{(IsMount ? "is no longer mounted" : "is now skipped for its size, a marker file or its file system")}, "
        + $"and was last saved in snapshot {LastId}";

    public static string Describe(IReadOnlyList<Dropout> all) =>
        string.Join("; ", all.Take(MostNamed).Select(one => $"{one.Path} {one.Reason}"))
        + (all.Count > MostNamed ? $"; and {all.Count - MostNamed} more" : "");
}
