using Holdfast.Cluster.Jobs;
using Holdfast.Contracts;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery.Rebuilds;
using Holdfast.DisasterRecovery.Storage;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Volumes;

namespace Holdfast.DisasterRecovery.Volumes;

/// <summary>The one-time jobs by which a node does the work of a VM's recovery.</summary>
internal sealed class VmJobs(string clusterId, VmOrder order)
{
    private static readonly string[] FilesCommand = [CommandJob.OwnProgram, "recover", VmFiles.Command];

    /// <summary>Gets one job for each directory with files of the VM; none for an undo.</summary>
    public IEnumerable<DeclaredJob> Restores =>
        order.Restore is not { } from
            ? []
            : order.Files.GroupBy(PathParts.Parent).Select((files, index) => Restore(from, files, index + 1));

    public DeclaredJob Erase =>
        Declare(
            "erase",
            $"Erase {string.Join(", ", order.Files)}",
            new CommandJob([.. FilesCommand, "--erase", .. order.Files])
        );

    public DeclaredJob Replace =>
        Declare(
            "replace",
            order.IsUndoable
                ? $"Move the present files to {ListOf(order.Kept!)}, and put those of {ListOf(order.Source)} in place"
                : $"Put the files of {ListOf(order.Source)} in place",
            new CommandJob([
                .. FilesCommand,
                $"--from={order.Source}",
                .. order.Kept is null ? [] : (string[])[$"--keep={order.Kept}"],
                .. order.Files,
            ])
        );

    /// <summary>Gets the job that deletes what was restored and not used.</summary>
    public DeclaredJob Discard =>
        Declare(
            "discard",
            $"Delete {ListOf(order.Source)}",
            new CommandJob(["/bin/rm", "-rf", "--", .. VmFiles.DirectoriesOf(order.Files, order.Source)])
        );

    public string ListOf(string name) => string.Join(", ", VmFiles.DirectoriesOf(order.Files, name));

    /// <summary>Runs a job unless it has completed.</summary>
    /// <exception cref="HoldfastException">Code <c>recover.blocked</c>.</exception>
    public async Task RunAsync(DisasterRecoveryContext context, DeclaredJob job, CancellationToken stop)
    {
        var roles = await ClusterRoles.ConnectAsync(context, clusterId, stop);
        var hint = $"If the job is stopped, run 'holdfast role start {job.Name}'.";
        await new JobRuns(context, roles, role: null).RunAsync(job, hint, stop);
    }

    public async Task<bool> HasCompletedAsync(DisasterRecoveryContext context, DeclaredJob job, CancellationToken stop)
    {
        var jobs = await (await context.ConnectAsync(clusterId, stop)).CallAsync(JobApi.List, stop);
        return jobs.Any(one => one.Name == job.Name && one.Last?.Status == RunStatus.Completed);
    }

    /// <summary>Returns when none of the jobs exists or runs any more.</summary>
    public async Task DeleteAsync(DisasterRecoveryContext context, CancellationToken stop)
    {
        var roles = await ClusterRoles.ConnectAsync(context, clusterId, stop);
        var names = Restores.Concat([Erase, Replace, Discard]).Select(job => job.Name).ToList();
        await new JobRuns(context, roles, role: null).DeleteAsync(names, stop);
    }

    private DeclaredJob Restore(VmRestore from, IGrouping<string, string> files, int number)
    {
        var target = PathParts.Parent(VmFiles.PathIn(order.Source, files.First()));
        return Declare(
            $"restore-{number}",
            $"Restore {string.Join(", ", files)} from snapshot {from.Snapshot[..8]} to {target}, and verify the data",
            new RestoreJob(
                new(from.Vault, from.PasswordFile),
                target,
                $"{from.Snapshot}:{files.Key}",
                [.. files.Select(file => OtherVolumes.PatternOf($"/{Path.GetFileName(file)}"))],
                Overwrite: true
            )
            {
                OwnershipByName = false,
            }
        );
    }

    // A job's ledger says that it has run, so only a recovery with the same effect may use the same names.
    private DeclaredJob Declare(string purpose, string description, IWritableJob options)
    {
        var effect = string.Join('\0', [order.Source, order.Kept, order.Node, .. order.Files]);
        var name = $"recover-vm-{JobRuns.Digest(effect)}-{purpose}";
        return ItemOrder.Declare(name, new(description, options), role: null, order.Node);
    }
}
