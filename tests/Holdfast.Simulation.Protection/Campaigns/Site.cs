using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Policies;
using Holdfast.Model.Points;
using Holdfast.Simulation.Protection.Checks;
using Holdfast.Simulation.Protection.Oracle;
using Holdfast.Simulation.Protection.Product;
using Holdfast.Simulation.Protection.Worlds;

namespace Holdfast.Simulation.Protection.Campaigns;

/// <summary>One simulated installation: the world, the product in it, the record and the checks.</summary>
internal sealed class Site
{
    public Site(Mistake mistake)
    {
        Mistake = mistake;
        Cluster = new(World);
        Writer = new(World, mistake);
        Prunes = new(World, mistake);
        RetentionChecks = new(World, Record);
        JobChecks = new(World, Record);
        CopyChecks = new(World, Record);
        Presence = new(this);
        Service = new(this);
        Runner = new(this);
        Monitoring = new(this);
    }

    public Mistake Mistake { get; }

    public World World { get; } = new();

    public Record Record { get; } = new();

    public Counts Counts { get; } = new();

    public ClusterState Cluster { get; }

    public SnapshotWriter Writer { get; }

    public PrunePlans Prunes { get; }

    public PolicyService Service { get; }

    public JobRunner Runner { get; }

    public Monitoring Monitoring { get; }

    public RetentionChecks RetentionChecks { get; }

    public JobChecks JobChecks { get; }

    public CopyChecks CopyChecks { get; }

    public PresenceLists Presence { get; }

    /// <summary>Runs the jobs of one night, and ends at noon. A log job runs once a day.</summary>
    public void PassNight(int day)
    {
        var midnight = Calendar.Start.AddDays(day);
        World.Now = midnight.AddHours(2);
        Runner.Run(job => job.IsBackup && JobRunner.ScheduleOf(job).IsDue(midnight));
        World.ClockError = TimeSpan.Zero;
        World.Now = midnight.AddHours(3);
        Runner.Run(job => job.IsLog);
        if (!Cluster.Jobs.Any(job => job.IsLog))
            World.Database.Spooled = ++World.Database.Segment;
        World.Now = midnight.AddHours(3.5);
        Runner.Run(job => job.IsCopy);
        World.Now = midnight.AddHours(4);
        Runner.Run(job => job.Options is PruneJob && midnight.DayOfWeek == DayOfWeek.Sunday);
        World.Now = midnight.AddHours(6);
        Runner.Run(job => job.Options is CheckJob);
        World.Now = midnight.AddHours(12);
    }

    public ViewChecks Observe(bool listsVaults)
    {
        var views = Monitoring.Evaluate(listsVaults);
        var checks = new ViewChecks(World, Record, views);
        if (!World.RunsRelease)
            checks.Check();
        if (views.Coverage.DueBackups.Count > 0)
            Runner.Run(job => views.Coverage.DueBackups.Contains(job.Name));
        Counts.Verdicts += views.Items.Count;
        Counts.ClosedAlerts += views.Closed.Count;
        return checks;
    }

    /// <summary>Changes the configuration, lets the jobs follow, and checks the change against its previews.</summary>
    /// <param name="countsLogs">False if only the checks of recovery windows judge the log that it frees.</param>
    public void Change(Func<List<RetentionReport>> change, bool countsLogs = true)
    {
        var (before, wasRelease) = (Cluster.View, World.RunsRelease);
        var previews = change();
        Service.Reconcile();
        Monitoring.NoteChange();
        JobChecks.ForgetDeleted(Cluster.Jobs);
        if (World.RunsRelease)
            return;

        foreach (var vault in World.Registered.Values)
        {
            var added = Prunes.Rehearse(Cluster.View, vault);
            var due = added.Count == 0 ? [] : Prunes.Rehearse(before, vault, wasRelease, withMisdirected: true);

            // Once a log has expired, the next round removes the base backup that only led into it.
            if (!wasRelease && due.Count > 0 && !due.IsSupersetOf(added))
                due = Prunes.Rehearse(before, vault, withMisdirected: true, removed: due);
            added.ExceptWith(due);
            var preview = previews.Find(report => report.Vault == vault.Name);
            RetentionChecks.CheckPreview(
                vault,
                added,
                [.. preview?.Expiring.Select(one => one.Id) ?? []],
                countsLogs ? preview?.LogSnapshots ?? 0 : int.MaxValue
            );
            Counts.Previewed += added.Count;
            RetentionChecks.CheckUnmanaged(
                vault,
                [.. Unmanaged(vault).SelectMany(history => history.Points, (_, point) => point.Id)]
            );
        }

        JobChecks.CheckJobs(Cluster.Jobs);
    }

    /// <summary>Makes a change that has no preview, and so must expire nothing.</summary>
    public void Change(Action change, bool countsLogs = true) =>
        Change(
            () =>
            {
                change();
                return [];
            },
            countsLogs
        );

    public void Apply(params Intent[] policies) =>
        Change(() =>
        {
            Array.ForEach(policies, Record.Apply);
            return Service.Apply(policies);
        });

    /// <summary>Returns the points of each history that is listed as unmanaged.</summary>
    public List<History> Unmanaged(MemoryVault vault)
    {
        var points = Prunes.Open(Cluster.View, vault).Points;
        return
        [
            .. from listed in Service.ListUnmanaged(vault)
            join history in History.Group(points) on listed.Id equals history.Id
            select history with
            {
                Points = [.. history.Points.Where(point => point.Time >= listed.Oldest)],
            },
        ];
    }
}
