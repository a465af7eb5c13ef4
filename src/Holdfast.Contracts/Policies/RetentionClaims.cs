using System.Globalization;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Model.Items;
using Holdfast.Model.Retention;

namespace Holdfast.Contracts.Policies;

/// <summary>
/// Reads from the cluster's jobs what each policy keeps, so that retention needs no management service.
/// </summary>
public static class RetentionClaims
{
    /// <param name="isVault">Whether a location is the vault in question.</param>
    public static List<RetentionClaim> Of(IEnumerable<RoleSpec> roles, Predicate<string> isVault)
    {
        var all = (
            from role in roles
            let resource = PolicyJobKeys.JobOf(role)
            where !role.Deleting && resource?.Properties.ContainsKey("vault") == true
            let options = JobKinds.OptionsOf(role.Name.Value, resource) as VaultJob
            where options is not null
            orderby role.Name.Value
            select new Job(role, resource, options)
        ).ToList();
        var logged = all.Where(job => job.IsLog).Select(job => (job.Policy, job.Item)).ToHashSet();

        // A job that waits at a former location keeps its policy's snapshots in both places.
        var here = all.FindAll(job =>
            isVault(job.Options.Vault.Location)
            || (job.Key(PolicyJobKeys.RegisteredVault)?.Text is { } registered && isVault(registered))
        );
        var backups = here.Where(job => job is { Policy: not null, IsLog: false, Host: not null })
            .ToDictionary(job => job.Role.Name.Value + PolicyJobKeys.PruneSuffix);

        var sources = all.Where(job => job.IsBackup).ToLookup(job => (job.Policy, job.Item));
        Dictionary<(string?, string?), TimeSpan> pauses = [];

        List<RetentionClaim> claims = [];
        foreach (var job in here.Where(job => job.Key("remove-after") is null))
        {
            if (job.Options is not PruneJob prune)
                continue;
            var claim =
                job.Policy is not null && prune is { Host: not null, GroupBy: null }
                    ? ClaimOf(job, prune.Host, backups.Remove(job.Role.Name.Value, out var backup) ? backup : null)
                    : new(null, prune.Host);
            var isStopped = job.Role.Desired != DesiredState.Online;
            claims.Add(
                claim with
                {
                    PruneJob = job.Role.Name.Value,
                    Keep = prune.Keep,
                    Interval = prune.Keep.Keys.Any(IsSpan) ? IntervalOf(job, prune) : null,
                    Delay = Durations.TryParse(prune.Delay ?? "0s", out var delay) ? delay : null,
                    IsPaused = isStopped,
                    KeepsAllLog = claim.HasLogs && prune.Keep.Count > 1 && job.Key(PolicyJobKeys.Digest) is null,
                }
            );
        }

        return [.. claims, .. backups.Values.Select(backup => ClaimOf(backup, backup.Host!, backup))];

        // A declared job that only maintains the vault of other machines does not know their schedules.
        TimeSpan? IntervalOf(Job job, PruneJob prune) =>
            job.Policy is not null
                ? sources[(job.Policy, job.Item)].Select(PauseOf).DefaultIfEmpty().Max()
                : here.Where(one => one.IsBackup && (prune.Host is null || one.Host == prune.Host))
                    .Max(one => (TimeSpan?)PauseOf(one));

        // The hundreds of jobs of a policy share one schedule.
        TimeSpan PauseOf(Job job)
        {
            var key = (job.Policy ?? job.Role.Name.Value, job.Key("schedule")?.Text);
            return pauses.TryGetValue(key, out var known)
                ? known
                : pauses[key] = JobReading.Find(job.Role)?.Job.LongestPause() ?? TimeSpan.Zero;
        }

        RetentionClaim ClaimOf(Job job, string host, Job? backup) =>
            new(job.Policy, host)
            {
                PolicyName = job.Key(PolicyJobKeys.Policy)?.Text,
                IsDatabase = ItemId.Parse(job.Item)?.Kind == ItemId.DatabaseKind,
                HasLogs = backup?.Options is CopyJob copy
                    ? copy.LogJob is not null
                    : logged.Contains((job.Policy, job.Item)),
                Adopted = (backup?.Key(PolicyJobKeys.Adopted)?.Entries?.AsEnumerable() ?? []).ToDictionary(
                    adoption => adoption.Key,
                    adoption => ParseTime(adoption.Value)
                ),
            };
    }

    /// <summary>The value of an entry of a job's <c>adopted</c> key.</summary>
    public static string FormatTime(DateTimeOffset until) => $"{until.UtcDateTime:O}";

    private static bool IsSpan(string rule) => rule.StartsWith("within", StringComparison.Ordinal);

    // A time that cannot be read adopts nothing.
    private static DateTimeOffset ParseTime(string text) =>
        DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? time
            : DateTimeOffset.MinValue;

    private sealed record Job(RoleSpec Role, ResourceSpec Resource, VaultJob Options)
    {
        public string? Policy => PolicyJobKeys.PolicyIdOf(Resource.Properties);

        public string? Item => Key(PolicyJobKeys.Item)?.Text;

        public string? Host => Options is CopyJob copy ? copy.Host : Options.SnapshotHost();

        public bool IsLog => Options is DatabaseJob { Settings.Type: "log" };

        public bool IsBackup => Options is not CopyJob && !IsLog && Host is not null;

        public PropertyValue? Key(string name) => Resource.Properties.GetValueOrDefault(name);
    }
}
