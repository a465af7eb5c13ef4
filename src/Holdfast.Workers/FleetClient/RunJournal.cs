using Holdfast.Protection.Hooks;
using Holdfast.Protection.Machines;
using Holdfast.Protection.VolumeSnapshots;

namespace Holdfast.Workers.FleetClient;

/// <summary>Records what the running job must undo, so that a killed client does it at its next start.</summary>
internal sealed class RunJournal(MachineDirectory directory, Action<string> warn)
{
    private const string Name = MachineDirectory.Running;
    private const string Version = "1";

    private static readonly string[] JobKeys = ["kind", "path", "command-timeout-seconds"];

    /// <param name="snapshotOwner">The name on the job's volume snapshots.</param>
    public void Write(KeyValueLines job, string snapshotOwner, bool isPostCommandPending)
    {
        var keys = isPostCommandPending ? JobKeys.Append("post-command") : JobKeys;
        var lines = string.Concat(keys.SelectMany(job.All, (key, value) => $"{key} {value}\n"));
        try
        {
            directory.Write(Name, $"version {Version}\nrun {job["run"]}\nsnapshot-owner {snapshotOwner}\n{lines}");
        }
        catch (HoldfastException error)
        {
            // A machine whose disk is full or failing needs its backup most.
            warn($"If the client is killed, it cannot clean up after this run. {error.Message}");
        }
    }

    /// <returns>Whether there was a journal, which is now gone.</returns>
    public bool Delete()
    {
        if (!directory.Has(Name))
            return false;
        try
        {
            File.Delete(directory[Name]);
            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            warn($"{directory[Name]} could not be deleted. {error.Message}");
            return false;
        }
    }

    /// <summary>Cleans up after a killed run, if there was one. The caller holds the directory's lock.</summary>
    /// <returns>The run and its report, if it had missed its post-command. The server judges any other.</returns>
    public async Task<(string Run, JobReport Report)?> RecoverAsync(MachineConfig config, TimeProvider time)
    {
        if (!directory.Has(Name))
            return null;
        var job = new KeyValueLines(directory.Read(Name));

        // It is deleted first, because a post-command that restarts the machine must not run at every start.
        if (!Delete() || job["version"] != Version || job["run"] is not { } run)
            return null;
        var report = config.Allowed.Contains(MachineConfig.Commands) ? await RunPostCommandAsync(job) : null;
        warn($"The client was killed during run {run}. {report}".TrimEnd());
        await RemoveSnapshotsAsync(job, time);
        return report is null ? null : (run, report);
    }

    private static async Task<JobReport?> RunPostCommandAsync(KeyValueLines job)
    {
        if (job["post-command"] is not { } command)
            return null;
        var (hooks, report) = (new BackupHooks(null, command, MachineJob.HookLimitOf(job)), new JobReport());
        await hooks.RunPostCommandAsync(succeeded: false);
        if (hooks.PostCommandFailure is { } failure)
            report.Fail(failure, "The post-command failed when the killed client started again: ");
        else
            report.Log("The post-command ran only when the killed client started again.");
        return report;
    }

    private async Task RemoveSnapshotsAsync(KeyValueLines job, TimeProvider time)
    {
        try
        {
            var removed =
                job["kind"] == "machine"
                    ? await HeldMachine.RemoveLeftoversAsync(warn, time, default)
                    : await LeftoverSnapshots.RemoveAsync(job["snapshot-owner"] ?? "", job.All("path"), default);
            foreach (var name in removed)
                warn($"Removed the volume snapshot {name} of the killed run.");
        }
        catch (Exception error) when (error is HoldfastException or IOException or UnauthorizedAccessException)
        {
            warn($"The volume snapshots of the killed run may stay until the next backup. {error.Message}");
        }
    }
}
