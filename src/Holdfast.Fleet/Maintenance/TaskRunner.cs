using Holdfast.Fleet.Machines;
using Holdfast.Fleet.Protocol;
using Microsoft.Extensions.Logging;

namespace Holdfast.Fleet.Maintenance;

/// <summary>Logs any failure of a task, because one machine's forged files must not stop the other work.</summary>
internal sealed class TaskRunner(TimeProvider time, ILogger logger)
{
    /// <returns>Null if the task must be tried again.</returns>
    public async Task<TaskResult?> RunAsync(string task, Func<Task<bool>> run, CancellationToken stop)
    {
        try
        {
            return await run() ? new(time.GetUtcNow(), null) : null;
        }
        catch (HoldfastException busy) when (busy.Code == "fleet.vault-busy")
        {
            return null;
        }
        catch (Exception error) when (!stop.IsCancellationRequested)
        {
            var message = UntrustedText.Line(error.Message, 1000);
            ServerLog.TaskFailed(logger, task, message);
            return new(time.GetUtcNow(), message);
        }
    }

    public void Try(string task, Action work)
    {
        try
        {
            work();
        }
        catch (Exception error)
        {
            ServerLog.TaskFailed(logger, task, error.Message);
        }
    }
}
