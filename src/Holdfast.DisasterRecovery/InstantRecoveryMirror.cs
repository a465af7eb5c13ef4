using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Recoveries;
using Holdfast.DisasterRecovery.Appliances;

namespace Holdfast.DisasterRecovery;

/// <summary>Copies the disk of a running recovery on the appliance to a repaired disk.</summary>
/// <param name="recovery">Its name in <c>holdfast recovery list</c>.</param>
/// <param name="item">What messages call it.</param>
internal sealed class InstantRecoveryMirror(DisasterRecoveryContext context, string recovery, string item)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(10);

    private IClusterClient Agent => AgentOf(context);

    /// <summary>The appliance's agent.</summary>
    public static IClusterClient AgentOf(DisasterRecoveryContext context) =>
        context.LocalAgent ?? throw Appliance.NotSetUp();

    public Task<RecoveryInfo> ReadAsync(CancellationToken cancellationToken) =>
        Agent.CallAsync(RecoveryApi.Get.At(recovery), cancellationToken);

    public Task EndAsync(bool cancel, CancellationToken cancellationToken) =>
        Agent.CallAsync(RecoveryApi.FinishMirror.At(recovery), new(Cancel: cancel), cancellationToken);

    /// <summary>Ends any mirror, and closes the problem of one that has failed.</summary>
    public async Task CancelAsync(CancellationToken cancellationToken)
    {
        var info = await ReadAsync(cancellationToken);
        if (info.HasMirror() || info.Status?.Problems.Any(problem => problem.Code == "mirror.failed") == true)
            await EndAsync(cancel: true, cancellationToken);
    }

    /// <summary>Returns when the mirror is in step. It starts one if there is none, as after a restart.</summary>
    public async Task CopyAsync(string device, Action? beforeStart, CancellationToken cancellationToken)
    {
        var time = context.Time;
        var (hasStarted, reported) = (false, time.GetTimestamp());
        while (true)
        {
            var info = await ReadAsync(cancellationToken);
            var status = info.State == RecoveryState.Unknown ? null : info.RequireRunning();
            if (status?.Progress is { } progress)
            {
                RequireMirrorTo(device, progress);
                if (progress.IsComplete)
                    return;
                hasStarted = true;
                if (time.GetElapsedTime(reported) > ProgressInterval)
                {
                    context.Say($"  {SizeText.Format(progress.DoneBytes)} of {SizeText.Format(progress.TotalBytes)}");
                    reported = time.GetTimestamp();
                }
            }
            else if (status is not null && hasStarted)
            {
                var cause = status.Problems.FirstOrDefault(problem => problem.Code == "mirror.failed")?.Message;
                throw new HoldfastException(ErrorKind.Unavailable, "mirror.failed", cause ?? "The copy was cancelled.");
            }
            else if (status is not null && info.Backup?.State != RecoveryBackupState.Running)
            {
                beforeStart?.Invoke();
                await Agent.CallAsync(RecoveryApi.Mirror.At(recovery), new(device, Overwrite: true), cancellationToken);
                hasStarted = true;
            }

            await Task.Delay(Pause, time, cancellationToken);
        }
    }

    // Finishing a mirror that somebody else started would leave the repaired disk stale.
    private void RequireMirrorTo(string device, RecoveryProgress progress)
    {
        if (!progress.Activity.EndsWith($" to {device}", StringComparison.Ordinal))
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "overlay.busy",
                $"{item} has a mirror to another disk: {progress.Activity}.",
                $"Cancel it: holdfast recovery mirror {recovery} --cancel."
            );
        }
    }
}
