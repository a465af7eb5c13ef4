using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Planning;
using Holdfast.Configuration;
using Holdfast.Contracts.Jobs;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Databases.Postgres;
using Holdfast.Simulation.Protection.Campaigns;
using Holdfast.Simulation.Protection.Oracle;
using Holdfast.Simulation.Protection.Worlds;
using Holdfast.Vault.Keeping;
using Holdfast.Workers.Jobs;

namespace Holdfast.Simulation.Protection.Product;

/// <summary>Stands for the workers: it does to a vault in memory what the product has decided.</summary>
internal sealed class JobRunner(Site site)
{
    private readonly World _world = site.World;

    // A run gets its assignment before it opens the vault.
    private ClusterView _view = ClusterView.Empty;

    /// <summary>Gets the jobs whose next run is killed, each with what decides how far it gets.</summary>
    public Dictionary<string, Random> Kills { get; } = [];

    public static Schedule ScheduleOf(Job job) => Schedule.All.First(one => one.Cron == job.Resource.Text("schedule"));

    public void Run(Func<Job, bool> isDue)
    {
        if (_world.Now < _world.DownUntil)
            return;
        foreach (var job in site.Cluster.Jobs.Where(job => job.IsEnabled && !site.Cluster.IsPaused(job) && isDue(job)))
        {
            _world.Now += TimeSpan.FromSeconds(1);
            Kills.Remove(job.Name, out var kill);
            var vault = _world.Locations[job.Location];
            Dictionary<string, long> figures = [];
            _view = site.Cluster.View;
            var isCompleted = Open(job, vault) && Work(job, vault, kill, figures) && kill is null;
            var (state, now) = (isCompleted ? JobState.Completed : JobState.Failed, _world.Now);
            site.Cluster.AddRun(
                job.Name,
                new($"run{_world.NextNumber()}", now, state, "", _world.Node, 1, 0, 0, now, now, null, figures)
            );
        }
    }

    private bool Open(Job job, MemoryVault vault)
    {
        if (vault.AwayUntil > _world.Now || job.Options.Vault.PasswordFile != vault.PasswordFile)
            return false;
        if (!site.Cluster.MayUse(job, vault))
            return false;
        site.JobChecks.CheckOpened(job, vault);
        return true;
    }

    private bool Work(Job job, MemoryVault vault, Random? kill, Dictionary<string, long> figures) =>
        job.Options switch
        {
            PruneJob => Prune(job, vault, kill),
            CopyJob => new CopyRunner(site, _view, job).Run(vault, kill, figures),
            _ when kill?.Next(2) == 0 => false,
            CheckJob => Check(vault, figures),
            _ when job.IsLog => SaveLog(job, vault, figures),
            _ => BackUp(job, vault, figures),
        };

    private bool BackUp(Job job, MemoryVault vault, Dictionary<string, long> figures)
    {
        var source = _world.SourceIn(job.Item)!;
        var paths = job.Options.DataPaths().ToList();
        var custody = paths.SequenceEqual(source.Paths) ? site.Record.Find(job.Policy, source, vault.Name) : null;
        var backup = site.Writer.Read(source, _world.Now + _world.ClockError) with
        {
            Paths = paths,
            Policy = job.Policy,
            Custody = custody,
            IsOfRelease = _world.RunsRelease,
            IsIncomplete = source.UnreadableUntil > _world.Now,
        };
        var host = job.Options.SnapshotHost()!;
        if (
            source.UnmountedUntil > _world.Now
            && !_world.RunsRelease
            && SnapshotWriter.FindLast(vault, host) is not null
        )
            backup = backup with { LacksMount = true, IsIncomplete = true };
        site.Writer.Save(vault, backup, host, site.Prunes.Assign(_view, job));
        custody?.HasRun = true;
        if (site.Writer.IsReportedIncomplete(backup))
            figures[RunFigures.Incomplete] = 1;
        return true;
    }

    /// <summary>Like the worker, it fails if the log has a gap after the database's newest base backup.</summary>
    private bool SaveLog(Job job, MemoryVault vault, Dictionary<string, long> figures)
    {
        var source = _world.Database;
        var log = site.Writer.Read(source, _world.Now) with
        {
            IsLog = true,
            FirstSegment = source.Spooled,
            Policy = job.Policy,
        };
        source.Spooled = source.Segment;
        figures[DatabaseJob.VaultFigure] = job.Options.Vault.Digest();
        site.Writer.Save(vault, log, source.Name, site.Prunes.Assign(_view, job));
        var entries = vault.Files.Where(file => file.IsLive).Select(file => file.Entry).OfType<DatabaseSnapshot>();
        if (new LogBackupResult(null, [], null).With([.. entries], damage: null).SecuredUntil is { } until)
            figures[DatabaseJob.SecuredUntilFigure] = until.ToUnixTimeMilliseconds();
        return WalGaps.FindInVault([.. entries.Where(entry => entry.Facts.Id == SnapshotWriter.SystemIdOf(log))])
            is null;
    }

    private bool Check(MemoryVault vault, Dictionary<string, long> figures)
    {
        if (vault.Files.Exists(file => file.HasHiddenDamage))
        {
            vault.Change(file =>
                file.HasHiddenDamage
                    ? file with
                    {
                        HasHiddenDamage = false,
                        HasKnownDamage = true,
                        Snapshot = file.Snapshot with
                        {
                            IsDamaged = !(file.IsUnreadable && site.Mistake == Mistake.ReadErrorIsOutage),
                        },
                    }
                    : file
            );
        }

        figures[CheckJob.ErrorsFigure] = vault.Files.Count(file => file.Snapshot.IsDamaged);
        vault.HasDamageRecord = figures[CheckJob.ErrorsFigure] > 0;
        return !vault.HasDamageRecord;
    }

    private bool Prune(Job job, MemoryVault vault, Random? kill)
    {
        var snapshots = vault.Files.ConvertAll(file => file.Snapshot);
        var plan = site.Prunes.Plan(_view, job, snapshots, _world.RunsRelease);
        if (site.Presence.Of(vault) is not null && PresenceCheck.ForgottenBy(plan) is [_, ..] points)
            site.Cluster.AddForgotten(job, points);
        var forgotten = plan.Forget.Where(_ => kill?.Next(2) != 0).Select(snapshot => snapshot.Id).ToHashSet();
        var purged = plan.Purge.Select(snapshot => snapshot.Id).ToHashSet();
        site.RetentionChecks.CheckPrune(job.Policy, vault, forgotten, purged, plan.DeleteAfter);
        site.CopyChecks.NoteExpiry(job, vault, forgotten);
        Forget(vault, forgotten, purged, plan.DeleteAfter);
        site.Counts.Expired += forgotten.Count;
        return true;
    }

    public static void Forget(
        MemoryVault vault,
        HashSet<string> forgotten,
        HashSet<string> purged,
        DateTimeOffset? trashUntil
    )
    {
        vault.Files.RemoveAll(file =>
            purged.Contains(file.Backup.Id) || (trashUntil is null && forgotten.Contains(file.Backup.Id))
        );
        vault.Change(file =>
            forgotten.Contains(file.Backup.Id)
                ? file with
                {
                    TrashedUntil = trashUntil,
                    Snapshot = ForgetPlanner.ToTrash(file.Snapshot, trashUntil!.Value) with { Id = file.Backup.Id },
                }
                : file
        );
    }
}
