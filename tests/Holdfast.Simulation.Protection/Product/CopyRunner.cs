using Holdfast.Agent.Jobs;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Planning;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Simulation.Protection.Campaigns;
using Holdfast.Simulation.Protection.Worlds;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Jobs;

namespace Holdfast.Simulation.Protection.Product;

/// <summary>Stands for <c>PolicyCopyRun</c>: one run of a policy's copy job.</summary>
internal sealed class CopyRunner(Site site, ClusterView view, Job job)
{
    private readonly CopyJob _options = (CopyJob)job.Options;
    private readonly World _world = site.World;

    /// <param name="kill">Decides how many snapshots it copies before it is killed.</param>
    public bool Run(MemoryVault target, Random? kill, Dictionary<string, long> figures)
    {
        var source = _world.Locations[_options.Source.Location];
        if (source.AwayUntil > _world.Now || source.PasswordFile != _options.Source.PasswordFile)
            return false;
        var assignment = Assign(source, target);
        var (offered, present) = (SnapshotsIn(source), SnapshotsIn(target));
        var withheld = assignment.Withheld?.VaultId == target.Id ? assignment.Withheld : null;
        var plan = CopyPlan.Of(_options, assignment, offered, present, _world.Now, TimeZoneInfo.Utc, withheld);
        var wanted = plan.Wanted.Take(kill?.Next(plan.Wanted.Count) ?? plan.Wanted.Count).ToList();
        var copied = Transfer(wanted, source, target);
        site.CopyChecks.CheckCopied(job, source, target, copied);
        site.Counts.Copied += copied.Count;
        if (assignment.CopyBack is { } vanished && vanished.VaultId == source.Id)
        {
            var returned = Transfer(plan.ToCopyBack(vanished, offered), target, source);
            site.Counts.CopiedBack += figures[CopyJob.CopiedBackFigure] = returned.Count;
        }

        if (kill is not null || copied.Count < wanted.Count)
            return false;
        site.CopyChecks.CheckCompleted(job, source, target);
        var secured = plan.SecuredUntil(assignment.SourceLogSaved);
        figures[DatabaseJob.SecuredUntilFigure] = secured?.ToUnixTimeMilliseconds() ?? 0;
        figures[CopyJob.LastLogFigure] = plan.LastLog(_options, present);
        figures[DatabaseJob.VaultFigure] = _options.Vault.Digest();
        return true;
    }

    // Only a prune reads the damage that a check has recorded.
    private static List<Snapshot> SnapshotsIn(MemoryVault vault) =>
        vault.Files.ConvertAll(file =>
            file.Snapshot.IsDamaged ? file.Snapshot with { IsDamaged = false } : file.Snapshot
        );

    private WorkerAssignment Assign(MemoryVault source, MemoryVault target)
    {
        var assignment = site.Prunes.Assign(view, job) with
        {
            SourceLogSaved = site
                .Cluster.RunsOf(_options.LogJob ?? "")
                .Max(run => DatabaseJob.SavedBy(run.State, run.Started, run.Figures, _options.Source)),
        };
        var last = site.Cluster.RunsOf(job.Name).FirstOrDefault(run => run.State == JobState.Completed)?.Started;
        return PresenceScope.ForCopy(
            assignment,
            _options.Host!,
            site.Presence.Of(target),
            site.Presence.Of(source),
            last
        );
    }

    /// <summary>Passes over the snapshots whose data is lost, as the copier does.</summary>
    private List<SnapshotFile> Transfer(List<Snapshot> snapshots, MemoryVault from, MemoryVault to)
    {
        var ids = snapshots.Select(snapshot => snapshot.Id).ToHashSet();
        var files = from.Files.FindAll(file =>
            ids.Contains(file.Backup.Id) && !file.HasHiddenDamage && !file.Snapshot.IsDamaged
        );
        foreach (var file in files)
        {
            var backup = file.Backup;
            var custody = site.Record.Custodies.Contains(backup.Custody!)
                ? site.Record.Find(job.Policy, backup.Source, to.Name)
                : null;
            site.Record.NoteCopy(backup, to.Name);
            to.Add(file with { Backup = backup with { Custody = custody }, Written = _world.Now });
        }

        return files;
    }
}
