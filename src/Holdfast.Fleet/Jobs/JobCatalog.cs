using Holdfast.Cluster.Calendars;
using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Fleet.Machines;
using Holdfast.Fleet.Storage;

namespace Holdfast.Fleet.Jobs;

/// <summary>The jobs of all policies, and the calendars and logins that they refer to.</summary>
internal sealed class JobCatalog
{
    // The agent needs this long to supply the logins after a start or a change of the jobs.
    private static readonly TimeSpan LoginDelay = TimeSpan.FromSeconds(25);

    private readonly Lock _lock = new();
    private readonly string _path;
    private readonly TimeProvider _time;
    private ScheduledJob[] _jobs = [];

    public JobCatalog(string dataDirectory, TimeProvider time, List<string> warnings)
    {
        (_path, _time, Changed) = (Path.Join(dataDirectory, "jobs.json"), time, time.GetUtcNow());
        try
        {
            if (RecordFile.TryRead(_path, FleetJson.Default.FleetJobList, warnings) is { } list)
                (_jobs, Revision) = (Validate(list), list.Revision);
        }
        catch (HoldfastException error) when (error.Kind == ErrorKind.Invalid)
        {
            // Without jobs, nothing expires. The management service sends them again.
            warnings.Add($"{_path}: {error.Message}");
        }

        Sources = new(dataDirectory, _jobs.Select(job => job.Job), warnings);
    }

    public SourceChanges Sources { get; }

    public string? Revision { get; private set; }

    /// <summary>Gets when the jobs were loaded or last got another revision.</summary>
    public DateTimeOffset Changed { get; private set; }

    public CalendarBook Calendars { get; private set; } = CalendarBook.Empty;

    public IReadOnlyDictionary<string, VaultLogin> Logins { get; private set; } = new Dictionary<string, VaultLogin>();

    public bool HasLogins => (_time.GetUtcNow() - Changed).Duration() >= LoginDelay;

    /// <summary>Gets the off-site vaults of all jobs.</summary>
    public IReadOnlyList<JobVault> Offsite => OffsiteOf(_jobs);

    public static IReadOnlyList<JobVault> OffsiteOf(IEnumerable<ScheduledJob> jobs) =>
        [.. jobs.SelectMany(job => job.Job.Copies ?? []).DistinctBy(vault => vault.Location)];

    public IReadOnlyList<ScheduledJob> For(Machine machine) => Array.FindAll(_jobs, job => job.AppliesTo(machine));

    /// <summary>Returns the rules of each job of a machine that copies to a vault; null for one without.</summary>
    public List<OffsiteRules?> RulesAt(Machine machine, JobVault vault) =>
        [
            .. For(machine)
                .Where(job => job.CopiesTo(vault))
                .Select(job => job.Offsite.GetValueOrDefault(vault.Location)),
        ];

    public bool HasRulesAt(Machine machine, JobVault vault) => RulesAt(machine, vault).Exists(one => one is not null);

    public void Replace(FleetJobList list)
    {
        var jobs = Validate(list);
        lock (_lock)
        {
            Sources.Record(list.Jobs, _time.GetUtcNow());
            RecordFile.Write(_path, list, FleetJson.Default.FleetJobList);
            if (list.Revision != Revision)
                Changed = _time.GetUtcNow();
            (_jobs, Revision) = (jobs, list.Revision);
        }
    }

    public FleetLoginNames Accept(FleetClusterData data)
    {
        Calendars = new(data.Calendars.ToDictionary(calendar => calendar.Name));
        Logins = data.Logins;
        var copies = _jobs.SelectMany(job => job.Job.Copies ?? []);
        return new([.. copies.SelectMany(copy => new[] { copy.Location, copy.PasswordFile }).Distinct()]);
    }

    /// <summary>Why a job is not given to a machine; null if it is.</summary>
    public string? ObstacleOf(ScheduledJob job, Machine machine)
    {
        if (
            job.Job.Kind is not ("files" or "command" or SqlServerSource.FleetKind)
            && machine.Claims?.Client == "restic"
        )
            return $"A backup of kind {job.Job.Kind} needs Holdfast on the machine.";
        return job.Backup.Calendars.FirstOrDefault(name => Calendars.Find(name) is null) is { } missing
            ? $"The fleet server does not have the calendar {missing}."
            : null;
    }

    private static ScheduledJob[] Validate(FleetJobList list)
    {
        if (list is not { Revision: not null, Jobs: not null })
            throw FleetErrors.Invalid("The list needs revision and jobs.");
        ScheduledJob[] jobs = [.. list.Jobs.Select(ScheduledJob.Read)];
        return jobs.CountBy(job => job.Name).FirstOrDefault(name => name.Value > 1).Key is { } repeated
            ? throw FleetErrors.Invalid($"There are several fleet jobs named {repeated}.")
            : jobs;
    }
}
