namespace Holdfast.Vault.Snapshots;

/// <summary>The result of a <see cref="SnapshotSelector"/>.</summary>
/// <param name="Snapshot">Null if none is eligible.</param>
/// <param name="Warnings">Which newer snapshots were skipped and why, and any doubt about this one.</param>
public sealed record SelectedSnapshot(Snapshot? Snapshot, IReadOnlyList<string> Warnings)
{
    /// <summary>Returns the snapshot, and reports the warnings.</summary>
    /// <exception cref="HoldfastException">Code <c>snapshot.not-found</c>.</exception>
    public Snapshot Require(Action<string>? warn)
    {
        if (Snapshot is null)
            throw new HoldfastException(
                ErrorKind.NotFound,
                "snapshot.not-found",
                string.Join(' ', Warnings.Prepend("The vault has no matching snapshot.")),
                "List the snapshots: holdfast snapshots"
            );
        foreach (var warning in Warnings)
            warn?.Invoke(warning);
        return Snapshot;
    }
}
