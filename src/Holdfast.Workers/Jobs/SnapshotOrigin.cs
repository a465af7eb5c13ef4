using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Policies;
using Holdfast.Model.Points;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Jobs;

/// <summary>Records in a job's snapshot what the protection model needs to know of its origin. Pure.</summary>
internal static class SnapshotOrigin
{
    public static SnapshotFacts WithOrigin(this WorkerAssignment job, SnapshotFacts facts)
    {
        // A log belongs to its database. Earlier releases would also not merge one with a fact that they do not know.
        if (job.Properties.GetValueOrDefault("type")?.Text == "log")
            return facts;

        var policy = PolicyJobKeys.PolicyIdOf(job.Properties);
        var windows =
            from claim in job.Claims ?? []
            let within = claim.ReadRules(TimeZoneInfo.Utc).Within
            where claim.HasLogs && !within.IsZero
            select (DateTimeOffset?)within.Before(job.Due);
        return facts with
        {
            Owner = policy is null ? Owners.OfJob(job.Job) : Owners.OfPolicy(policy),
            FormerHistories = [.. job.Properties.GetValueOrDefault(PolicyJobKeys.Adopted)?.Entries?.Keys ?? []],
            Source = job.Properties.ContainsKey(DatabaseJob.RoleKey)
                ? null
                : job.Properties.GetValueOrDefault("data")?.Text,
            LogWindowStart = windows.Min(),
        };
    }

    /// <summary>Returns the zone of the job's schedule; null if it names none.</summary>
    public static TimeZoneInfo? FindZone(this WorkerAssignment job) =>
        job.Properties.GetValueOrDefault("zone")?.Text is { } id
        && TimeZoneInfo.TryFindSystemTimeZoneById(id, out var zone)
            ? zone
            : null;

    /// <summary>Repeats the latest forks of its data in any snapshot but that of a log.</summary>
    public static SnapshotFacts WithForks(this WorkerAssignment job, SnapshotFacts facts)
    {
        const int MostRepeated = 8;
        if (job.Forks is null || job.Properties.GetValueOrDefault("type")?.Text == "log")
            return facts;
        var host = (job.Properties.GetValueOrDefault("host") ?? job.Properties.GetValueOrDefault("database"))?.Text;
        var items = SnapshotSelector.ForkKeysOf(host ?? job.Job, facts);
        var history = job.Forks.ToHistory();
        var ofVms = history.Of(history.VmsIn(items).Select(vm => vm.Key));
        return facts with { Forks = [.. history.Of(items).Take(MostRepeated), .. ofVms.Take(MostRepeated)] };
    }
}
