using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Protection.Hooks;

namespace Holdfast.Workers.Jobs;

/// <summary>The commands of a backup job before and after its work, run as the job's account: in each attempt, while the vault is locked, so that nothing is held still for others.</summary>
internal static class BackupCommands
{
    /// <summary>Runs the one before, does the work, and runs the one after, whatever came of it.</summary>
    /// <exception cref="HoldfastException">Codes <c>hook.failed</c>, <c>hook.timeout</c> of the one before: then nothing is backed up; or what the work throws.</exception>
    public static async Task<WorkerMessage.Result> AroundAsync(BackupSettings settings, WorkerTalk talk, Func<Task<WorkerMessage.Result>> work, CancellationToken working)
    {
        var commands = new HookCommands { Before = settings.PreCommand, After = settings.PostCommand, Limit = settings.CommandTimeout };
        if (commands.Before is { } before) talk.Log($"running pre-command: {before}");
        await commands.BeforeAsync(working);
        WorkerMessage.Result result;
        try
        {
            result = await work();
        }
        catch
        {
            await AfterAsync(commands, succeeded: false, talk); // What the work says is what counts.
            throw;
        }

        // The snapshot is there: a run that failed for this would be made again for nothing.
        return await AfterAsync(commands, result.Completed, talk) is { } problem ? result with { Reason = $"{result.Reason}; post-command failed: {problem.TrimEnd('.')}" } : result;
    }

    private static async Task<string?> AfterAsync(HookCommands commands, bool succeeded, WorkerTalk talk)
    {
        if (commands.After is { } after) talk.Log($"running post-command: {after}");
        try
        {
            await commands.AfterAsync(succeeded);
            return null;
        }
        catch (HoldfastException failed)
        {
            talk.Log(failed.Message);
            return failed.Message;
        }
    }
}
