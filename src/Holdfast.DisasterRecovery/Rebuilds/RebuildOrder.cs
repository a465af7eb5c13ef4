using System.Text;
using System.Text.Json;
using Holdfast.Cluster.Settings;
using Holdfast.Contracts.DisasterRecovery;

namespace Holdfast.DisasterRecovery.Rebuilds;

/// <summary>Everything that the steps of a rebuild need. It is a parameter of the plan, and has no secrets.</summary>
/// <param name="ClusterId">The ID of the new cluster.</param>
/// <param name="Manifest">The lasting ID of the manifest's snapshot.</param>
/// <param name="Volumes">A plan of <c>recover volume</c> for each role with disks.</param>
/// <param name="Items">The restores of directories, images, standalone databases and the fleet.</param>
/// <param name="StartFirst">The databases and shared volumes to start.</param>
/// <param name="StartNext">The other roles to start.</param>
/// <param name="Backups">The jobs to resume.</param>
/// <param name="Remaining">What is left for the administrator, in sentences.</param>
internal sealed record RebuildOrder(
    string ClusterId,
    string Manifest,
    RebuildMapping Mapping,
    IReadOnlyList<RecoveryPlan> Volumes,
    IReadOnlyList<ItemOrder> Items,
    IReadOnlyList<string> StartFirst,
    IReadOnlyList<string> StartNext,
    IReadOnlyList<string> Backups,
    IReadOnlyList<string> Remaining
)
{
    private const int CurrentVersion = 1;
    private const string Key = "rebuild";

    public int Version { get; init; } = CurrentVersion;

    /// <summary>Gets the point that is put into service; null in a rehearsal.</summary>
    public RecoveryFork? Fork { get; init; }

    /// <summary>Gets those of the <see cref="Backups"/> that run at once.</summary>
    public IReadOnlyList<string>? FirstBackups { get; init; }

    /// <summary>Gets the replicated disks to create.</summary>
    public IReadOnlyList<NewDisk>? NewDisks { get; init; }

    /// <summary>Gets the point of each replicated database, by its role.</summary>
    public IReadOnlyDictionary<string, ExpectedPrimary>? Points { get; init; }

    public static RebuildOrder Of(RecoveryPlan plan) =>
        VersionedJson.Read(
            Encoding.UTF8.GetBytes(plan.Parameters[Key]),
            CurrentVersion,
            DisasterDocumentJson.Default.RebuildOrder
        );

    public Dictionary<string, string> ToParameters() =>
        new() { [Key] = JsonSerializer.Serialize(this, DisasterDocumentJson.Default.RebuildOrder) };
}
