using Holdfast.Vault.Blobs;
using Holdfast.Vault.Healing;

namespace Holdfast.Vault.Checking;

/// <summary>What a check found.</summary>
/// <param name="Problems">The errors first.</param>
/// <param name="Snapshots">How many snapshots were looked at.</param>
/// <param name="Packs">How many packs there are.</param>
/// <param name="PacksRead">How many were read whole.</param>
/// <param name="BytesRead">Their bytes.</param>
/// <param name="PacksTrusted">How many were not, since they were read not long ago.</param>
/// <param name="UnusedBlobs">How many blobs no snapshot needs; null when trees could not be read.</param>
/// <param name="UnusedBytes">What they take.</param>
public sealed record CheckReport(IReadOnlyList<VaultProblem> Problems, int Snapshots, int Packs, int PacksRead, long BytesRead, int PacksTrusted, long? UnusedBlobs, long? UnusedBytes)
{
    /// <summary>Gets whether there is no error; hints do not count.</summary>
    public bool IsSound => Problems.All(problem => problem.Kind == ProblemKind.Hint);

    /// <summary>Gets the IDs of the indexed packs that are missing or damaged, whether healed or not.</summary>
    public IReadOnlyList<string> DamagedPacks => [.. Damage.MissingPacks, .. Damage.DamagedPacks];

    /// <summary>Gets the snapshots that cannot be fully restored, newest first.</summary>
    public IReadOnlyList<SnapshotLoss> Losses { get; init; } = [];

    /// <summary>Gets the snapshots that could be read, the oldest first.</summary>
    [System.Text.Json.Serialization.JsonIgnore]
    public IReadOnlyList<Snapshots.Snapshot> Listed { get; init; } = [];

    /// <summary>Gets what was on record when the check began.</summary>
    internal DamageRecords Known { get; init; } = DamageRecords.None;

    /// <summary>Gets what belongs on record now.</summary>
    internal VaultDamage Damage { get; init; } = VaultDamage.None;

    /// <summary>Gets the blobs that snapshots need and no intact pack has.</summary>
    internal IReadOnlyCollection<BlobHandle> Needed { get; init; } = [];

    /// <summary>Gets the packs that the storage refused to deliver.</summary>
    internal IReadOnlyCollection<BlobId> RefusedPacks { get; init; } = [];

    /// <summary>Gets the number of errors, without those about files that are archived or may not be read.</summary>
    [System.Text.Json.Serialization.JsonIgnore]
    public int DamageErrors => Errors().Count(error => !Checking.Problems.IsRefusal(error));

    internal IReadOnlyCollection<string> DamagedSnapshots { get; init; } = [];

    public IReadOnlyList<VaultProblem> Errors() => [.. Problems.Where(problem => problem.Kind == ProblemKind.Error)];
}
