namespace Holdfast.Vault.Checking;

/// <summary>What cannot be restored of a snapshot.</summary>
/// <param name="Files">The paths. A directory ends with a slash.</param>
/// <param name="IsTruncated">Whether there are more.</param>
public sealed record SnapshotLoss(string Snapshot, IReadOnlyList<string> Files, bool IsTruncated)
{
    public IEnumerable<string> Lines() =>
        Files.Concat(IsTruncated ? ["more files"] : []).Select(file => $"lost in snapshot {Snapshot[..8]}: {file}");
}
