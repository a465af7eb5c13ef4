using Holdfast.Blocks.VirtualMachines;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Linux.Qemu;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Vaults;

namespace Holdfast.Workers.Jobs;

/// <summary>The second step of a verification job with <c>boot: on</c>.</summary>
internal sealed class BootProof(WorkerVault vault, WorkerTalk talk, TimeProvider time)
{
    /// <summary>Boots a snapshot whose test restore has succeeded, and adds the outcome to that result.</summary>
    public async Task<WorkerMessage.Result> RunAsync(
        WorkerMessage.Result restored,
        Snapshot snapshot,
        BootSettings settings,
        string scratch
    )
    {
        var defaults = new VmHardware();
        var hardware = new VmHardware
        {
            Firmware = Enum.Parse<Firmware>(settings.Firmware, ignoreCase: true),
            DiskBus = Enum.Parse<DiskBus>(settings.DiskBus, ignoreCase: true),
            MemoryBytes = settings.MemoryBytes ?? defaults.MemoryBytes,
        };
        Directory.CreateDirectory(scratch, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        try
        {
            var boot = await new BootVerifier(vault.Repository, time).RunAsync(
                new([snapshot], hardware, scratch, settings.ExpectedText, settings.Timeout),
                vm =>
                {
                    talk.Log($"booting snapshot {snapshot.ShortId} ({VmTexts.Describe(vm)})");
                    VmTexts.WarnOfEmulation(vm, talk.Log);
                },
                vault.Working
            );
            var (booted, reason) = boot.Verdict;
            return restored with
            {
                Completed = booted,
                Reason = booted
                    ? $"{restored.Reason}; it booted: {reason}"
                    : $"snapshot {snapshot.ShortId} did not boot: {reason}",
                Error = booted ? null : ErrorClass.Permanent,
                Figures = restored
                    .Figures?.Add("booted", booted ? 1 : 0)
                    .Add("bootMilliseconds", (long)boot.Last.Elapsed.TotalMilliseconds),
                Screenshot = boot.Screenshot.ToPng(JobResult.MaxScreenshotBytes),
            };
        }
        finally
        {
            Directory.Delete(scratch, recursive: true);
        }
    }
}
