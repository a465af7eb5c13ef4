using System.Text;
using System.Text.Json;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.DisasterRecovery.Rebuilds;

namespace Holdfast.DisasterRecovery.Rewinds;

/// <summary>Everything that the steps of a rewind need. It is a parameter of the plan, and has no secrets.</summary>
/// <param name="Database">Its name in the vault.</param>
/// <param name="DatabaseId">Its identifier there.</param>
/// <param name="Services">The resources that stop for the swap.</param>
/// <param name="Restore">The job that restores into <paramref name="Restored"/>.</param>
/// <param name="Aside">Where the present data directory is kept.</param>
internal sealed record RewindOrder(
    string Role,
    string Database,
    string DatabaseId,
    IReadOnlyList<string> Services,
    DeclaredJob Restore,
    string Restored,
    string Aside,
    IReadOnlyList<string> BaseJobs,
    IReadOnlyList<string> LogJobs
)
{
    private const int CurrentVersion = 1;
    private const string Key = "rewind";

    public int Version { get; init; } = CurrentVersion;

    /// <summary>Gets whether the role was set to offline, as it is again if the rewind is cancelled.</summary>
    public bool WasStopped { get; init; }

    /// <summary>Gets when the cluster's last fork before this rewind was recorded.</summary>
    public DateTimeOffset? LastFork { get; init; }

    public static RewindOrder Of(RecoveryPlan plan) =>
        VersionedJson.Read(
            Encoding.UTF8.GetBytes(plan.Parameters[Key]),
            CurrentVersion,
            DisasterDocumentJson.Default.RewindOrder
        );

    public Dictionary<string, string> ToParameters() =>
        new() { [Key] = JsonSerializer.Serialize(this, DisasterDocumentJson.Default.RewindOrder), ["aside"] = Aside };
}
