using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Management.Alerts.Sources;

/// <summary>
/// Every restore that a user starts is a new job, so no later run of a failed one would close its alert. Pure.
/// </summary>
internal static class RepeatedRestores
{
    /// <summary>Whether another restore has since completed, of the same snapshot or to the same place.</summary>
    public static bool IsRepeated(JobFacts job, IEnumerable<JobFacts> restores) =>
        job is { OneTimeRestore: { } wanted, Runs: [{ Ended: { } ended } failed, ..] }
        && restores.Any(other =>
            other
                is {
                    OneTimeRestore: { } done,
                    Runs: [{ State: JobState.Completed, Status: RunStatus.Completed } run, ..]
                }
            && run.Started > ended
            && Covers(done.Include, wanted.Include)
            && Covers(done.Database?.Tables ?? [], wanted.Database?.Tables ?? [])
            && (done.Database?.Only is null || done.Database.Only == wanted.Database?.Only)
            && (HasSameSource(wanted, done) || (run.Node == failed.Node && done.Target == wanted.Target))
        );

    // An empty selection means everything.
    private static bool Covers(IReadOnlyList<string> done, IReadOnlyList<string> wanted) =>
        done.Count == 0 || (wanted.Count > 0 && !wanted.Except(done).Any());

    private static bool HasSameSource(RestoreJob one, RestoreJob other) =>
        one.Vault.Location == other.Vault.Location
        && (one.Snapshot, one.Database?.Name, one.Database?.Id)
            == (other.Snapshot, other.Database?.Name, other.Database?.Id);
}
