using System.Collections.Immutable;
using System.IO.Enumeration;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Configuration.Jobs;
using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Policies;
using Holdfast.Fleet.Machines;
using Holdfast.Fleet.Protocol;
using Holdfast.Model.Retention;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Keeping;

namespace Holdfast.Fleet.Jobs;

/// <summary>A validated <see cref="FleetJob"/>.</summary>
/// <param name="Lines">The keys of the machine protocol that are the same for every run.</param>
/// <param name="Delay">How long a snapshot stays after it has expired.</param>
internal sealed record ScheduledJob(
    FleetJob Job,
    JobSpec Backup,
    JobSpec Prune,
    JobSpec Check,
    KeepRules Keep,
    TimeSpan Delay,
    string Lines
)
{
    private const string Weekly = "every 7d";
    private const string Daily = "every 1d";

    /// <summary>Gets the schedule of prunes and checks for a machine without a job.</summary>
    public static JobSpec DefaultMaintenance { get; } = ReadSchedule(Weekly, null);

    public string Name => Job.Name;

    /// <inheritdoc cref="KeepRules.Interval"/>
    public TimeSpan Interval { get; } = Backup.LongestPause() ?? TimeSpan.Zero;

    /// <summary>Gets the off-site vaults that have rules of their own, by location.</summary>
    public IReadOnlyDictionary<string, OffsiteRules> Offsite { get; init; } = new Dictionary<string, OffsiteRules>();

    /// <exception cref="HoldfastException"><c>fleet.invalid</c>.</exception>
    public static ScheduledJob Read(FleetJob job)
    {
        if (
            job is not { Name.Length: > 0, Paths: not null, Exclude: not null, Schedule: not null, Retention: not null }
        )
            throw FleetErrors.Invalid("Each job needs name, paths, exclude, schedule and retention.");
        try
        {
            var problem = job switch
            {
                { Kind: "files", Paths.Count: 0 } => "paths: is empty.",
                { Kind: "image", Paths.Count: not 1 } => "paths: an image has one path.",
                { Kind: "command", Command: null or "" } => "command: is empty.",
                { Kind: "files" or "command" or "machine" or "image" or "database" } => null,
                { Kind: SqlServerSource.FleetKind } => job.SqlServer is null ? "sqlServer: is missing." : null,
                _ => "kind: must be files, command, machine, image, database or sqlserver.",
            };
            if (problem is not null)
                throw FleetErrors.Invalid(problem);
            foreach (var copy in job.Copies ?? [])
                VaultUrl.Parse(copy.Location);

            var zone = job.Schedule.GetValueOrDefault("zone");
            return new(
                job,
                ReadSpec(job.Schedule),
                ReadSchedule(job.Retention.When ?? Weekly, zone),
                ReadSchedule(job.CheckSchedule ?? Daily, zone),
                KeepOf(job.Retention),
                DelayOf(job.Retention),
                LinesOf(job)
            )
            {
                Offsite = (job.CopyRules ?? [])
                    .DistinctBy(copy => copy.Location)
                    .ToDictionary(copy => copy.Location, ReadRules),
            };
        }
        catch (HoldfastException error)
        {
            throw FleetErrors.Invalid($"Fleet job {job.Name}: {error.Message}");
        }
    }

    public bool CopiesTo(JobVault vault) => Job.Copies?.Any(copy => copy.Location == vault.Location) == true;

    /// <summary>Returns the job with the retention that applies in an off-site vault.</summary>
    public ScheduledJob In(JobVault vault) =>
        Offsite.GetValueOrDefault(vault.Location) is { } own ? this with { Keep = own.Keep, Delay = own.Delay } : this;

    public bool AppliesTo(Machine machine) =>
        (Job.Machines is null || FileSystemName.MatchesSimpleExpression(Job.Machines, machine.Name, ignoreCase: false))
        && (Job.Label is null || machine.Record.Settings.Labels?.Contains(Job.Label) == true);

    private static KeepRules KeepOf(PolicyRetention retention) =>
        retention.Keep.IsEmpty ? new() : KeepText.Read(retention.Keep);

    private static TimeSpan DelayOf(PolicyRetention retention) =>
        Durations.TryParse(retention.Delay ?? UndoPeriod.Default, out var delay)
            ? delay
            : throw FleetErrors.Invalid($"retention.delay: {Durations.Complaint(retention.Delay!)}");

    private static OffsiteRules ReadRules(FleetCopyRules copy)
    {
        var keys = copy.Schedule.ToDictionary();
        var hasSchedule = !keys.TryAdd("schedule", PropertyValue.Of(Daily));
        var timing = ReadSpec(keys);
        return new(
            KeepOf(copy.Retention),
            DelayOf(copy.Retention),
            hasSchedule ? timing : null,
            timing.Hours,
            keys.GetValueOrDefault("bandwidth")?.Text is { } rate ? JobReading.BytesOf(rate) : null
        );
    }

    private static JobSpec ReadSchedule(string schedule, PropertyValue? zone)
    {
        Dictionary<string, PropertyValue> keys = new() { ["schedule"] = PropertyValue.Of(schedule) };
        if (zone is not null)
            keys["zone"] = zone;
        return ReadSpec(keys);
    }

    private static JobSpec ReadSpec(IReadOnlyDictionary<string, PropertyValue> keys)
    {
        var resource = new ResourceSpec
        {
            Name = new("job"),
            Type = JobRoles.ResourceType,
            Properties = keys.ToImmutableSortedDictionary(StringComparer.Ordinal),
        };
        return JobReading.Read(new("fleet"), resource, out var problems)
            ?? throw FleetErrors.Invalid($"{problems[0].Property}: {problems[0].Message}");
    }

    private static string LinesOf(FleetJob job)
    {
        var bandwidth = job.Schedule.GetValueOrDefault("bandwidth")?.Text;
        var timeout = job.Schedule.GetValueOrDefault("command-timeout")?.Text is { } text
            ? BackupSettings.ParseTimeout(text)
            : null;
        var sqlServer = job.SqlServer is { } settings
            ? SqlServerSource.Read(settings, job.Paths, job.AllowEmpty || job.Exclude.Count > 0, (key, problem) =>
                throw FleetErrors.Invalid($"{key}: {problem}")
            )
            : null;
        return new MessageWriter()
            .Add("kind", job.Kind)
            .AddAll("path", job.Paths)
            .AddAll("exclude", job.Exclude)
            .Add("tag", job.Name)
            .Add("bandwidth-kib", bandwidth is null ? null : JobReading.BytesOf(bandwidth) / 1024)
            .Add("name", job.DataName)
            .Add("engine", job.Engine)
            .Add("command", job.Command)
            .Add("pre-command", Hook("pre-command"))
            .Add("post-command", Hook("post-command"))
            .Add("command-timeout-seconds", (long?)timeout?.TotalSeconds)
            .Add("allow-empty", job.AllowEmpty ? "yes" : null)
            .Add("instance", sqlServer?.Instance)
            .Add("login-file", sqlServer?.LoginFile)
            .AddAll("sql", sqlServer is null ? [] : SqlServerScripts.Backup(sqlServer))
            .ToString();

        string? Hook(string key) =>
            job.Schedule.GetValueOrDefault(key) switch
            {
                null => null,
                { Text: { } command } => command,
                { Items: [var command] } => command,
                _ => throw FleetErrors.Invalid($"{key}: must be one shell command, not a list."),
            };
    }
}
