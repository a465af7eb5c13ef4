using Holdfast.Contracts.DisasterRecovery;

namespace Holdfast.DisasterRecovery.Volumes;

/// <summary>Everything that <see cref="RolePlanner"/> decides on.</summary>
/// <param name="Disks">The disks to write, all of one role.</param>
/// <param name="Vault">The location of the vault that the recovery reads.</param>
internal sealed record RoleFacts(IReadOnlyList<VolumeFacts> Disks, string Vault)
{
    public VaultSpace Space { get; init; } = new();

    /// <summary>Gets whether each disk has its own newest snapshot, because no snapshot holds them all.</summary>
    public bool LacksCommonRun { get; init; }

    /// <summary>Gets the first disk's facts, for what all disks share.</summary>
    public VolumeFacts First => Disks[0];

    /// <summary>Gets the role's disks that keep their present contents.</summary>
    public IReadOnlyList<LayoutVolume> Untouched =>
        [
            .. First.Cluster.Volumes.Where(volume =>
                volume.Role == First.Volume.Role && Disks.All(disk => disk.Volume.Id != volume.Id)
            ),
        ];

    /// <summary>Gets whether the role's disks are of different times afterwards.</summary>
    public bool HasMixedTimes => Untouched.Count > 0 || Disks.Any(disk => !IsOfFirstRun(disk));

    // The safety copies of a stopped role's disks share their time.
    private bool IsOfFirstRun(VolumeFacts disk) =>
        disk.Snapshot?.LastingId == First.Snapshot?.LastingId
        || (disk.IsUndo && First.IsUndo && disk.Snapshot!.Time == First.Snapshot!.Time);
}
