using Holdfast.Cluster.Calendars;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Configuration.Jobs;
using Holdfast.Contracts.Jobs;

namespace Holdfast.Agent.Jobs;

/// <summary>
/// Policies have a prune job for each item. Each applies its retention rules, but only the last of a round prunes
/// their vault. A round ends with the day, or when a job is due again (ADR 139). Pure.
/// </summary>
internal static class PruneDelegation
{
    /// <summary>Returns the job to which a run leaves the prune, or null if it must prune itself.</summary>
    public static string? FindLaterJob(ClusterView view, RoleName name, JobRun run)
    {
        var isScheduled = run.Id == JobRun.IdOf(run.Due);
        if (!isScheduled || !view.Roles.TryGetValue(name, out var role) || Read(role.Value) is not var (own, vault))
            return null;
        var calendars = JobSurroundingsReading.Of(view, own, null).Calendars;
        var again = own.NextDue(run.Due, run.Due, calendars) ?? DateTimeOffset.MaxValue;
        var (lastDue, last) = (run.Due, name.Value);
        foreach (var (other, (ledger, _)) in view.Ledgers)
        {
            if (
                view.Roles.TryGetValue(other, out role)
                && Read(role.Value) is var (job, itsVault)
                && itsVault == vault
                && (!IsDirectory(vault) || HaveSameNodes(view.Roles[name].Value, role.Value))
                && IsReliable(role.Value, ledger)
                && (ledger.Open?.Due ?? job.NextDue(ledger.Handled, ledger.LastEnded, calendars)) is { } due
                && due < again
                && WallClock.DayOf(due, own.Zone) == WallClock.DayOf(run.Due, own.Zone)
                && (due > lastDue || (due == lastDue && string.CompareOrdinal(other.Value, last) > 0))
            )
            {
                (lastDue, last) = (due, other.Value);
            }
        }

        return last == name.Value ? null : last;
    }

    private static bool IsDirectory(string? vault) =>
        vault is ['/', ..] || vault?.StartsWith("local:", StringComparison.Ordinal) == true;

    // On another node, the same directory may be another vault.
    private static bool HaveSameNodes(RoleSpec one, RoleSpec other) =>
        one.PossibleOwners.SequenceEqual(other.PossibleOwners)
        && one.PreferredOwners.SequenceEqual(other.PreferredOwners);

    private static bool IsReliable(RoleSpec role, JobLedger ledger) =>
        role is { Desired: DesiredState.Online, Deleting: false, Maintenance: null }
        && ledger.Hold is null
        && ledger.Runs.FirstOrDefault(run => !run.IsOpen) is null or { State: JobState.Completed };

    private static (JobSpec Job, string? Vault)? Read(RoleSpec role) =>
        role.Resources is [var resource]
        && resource.Text("run") == PruneJob.Kind.Name
        && resource.Text("policy") is not null
        && JobReading.Find(role) is var (job, _)
            ? (job, resource.Text("vault"))
            : null;
}
