using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Vaults;

namespace Holdfast.Management.DisasterRecovery;

/// <summary>
/// Keeps the plan that was shown last, so that its start need not plan again. It is no safety guard: the job checks
/// the plan's facts before it changes anything.
/// </summary>
internal sealed class PlanCache(TimeProvider time)
{
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(10);

    private Entry? _last;

    /// <param name="vault">The vault before the planning began. A new backup changes its count of snapshots.</param>
    public void Save(DisasterRecoveryRequest request, VaultInfo? vault, PlannedRecovery planned) =>
        Volatile.Write(ref _last, new(request, vault, planned, time.GetTimestamp()));

    /// <summary>Returns the plan that a request confirms, at most once. Null if it must be planned again.</summary>
    public PlannedRecovery? Take(DisasterRecoveryRequest request, VaultInfo? vault) =>
        Interlocked.Exchange(ref _last, null) is var (asked, vaultThen, planned, at)
        && time.GetElapsedTime(at) < Lifetime
        && vault == vaultThen
        && planned.Plan.Blockers.Count == 0
        && request.Fingerprint == planned.Plan.Fingerprint
        && (request.Scenario, request.Vault, request.Cluster) == (asked.Scenario, asked.Vault, asked.Cluster)
        && (request.Node == asked.Node || request.Node == planned.Node)
        && OptionsOf(request).SetEquals(OptionsOf(asked))
            ? planned
            : null;

    private static HashSet<KeyValuePair<string, string>> OptionsOf(DisasterRecoveryRequest request) =>
        request.Options?.ToHashSet() ?? [];

    private sealed record Entry(DisasterRecoveryRequest Request, VaultInfo? Vault, PlannedRecovery Planned, long At);
}
