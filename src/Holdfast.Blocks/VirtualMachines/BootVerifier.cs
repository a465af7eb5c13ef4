using System.Collections.Concurrent;
using System.Security.Cryptography;
using Holdfast.Blocks.Disks;
using Holdfast.Blocks.Nbd;
using Holdfast.Blocks.Overlays;
using Holdfast.Blocks.State;
using Holdfast.Linux.Qemu;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Blocks.VirtualMachines;

/// <param name="Scratch">The directory below which the temporary overlays are created.</param>
/// <param name="ExpectedText">What the guest must print on its serial port; null to use the power button.</param>
public sealed record BootRequest(
    IReadOnlyList<Snapshot> Disks,
    VmHardware Hardware,
    string Scratch,
    string? ExpectedText,
    TimeSpan Timeout
)
{
    public ImageOptions Image { get; init; } = ImageOptions.Recorded;

    public Action<string>? Warn { get; init; }
}

/// <param name="Last">The observation on which the verdict was reached.</param>
public sealed record BootResult(BootVerdict Verdict, BootObservation Last, Screenshot Screenshot);

/// <summary>Boots images on temporary overlays, always without a network, for a <see cref="BootJudge"/>.</summary>
/// <param name="vault">With its index loaded, under a lock.</param>
public sealed class BootVerifier(VaultRepository vault, TimeProvider time)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    /// <param name="started">Called when the guest begins to run.</param>
    /// <exception cref="HoldfastException">The host or the vault failed, so there is no verdict.</exception>
    public async Task<BootResult> RunAsync(
        BootRequest request,
        Action<VirtualMachine> started,
        CancellationToken cancellationToken
    )
    {
        var judge = new BootJudge(request.ExpectedText, request.Timeout);
        var first = await BootAsync(request, judge, started, cancellationToken);
        if (!first.Verdict.Booted || judge.CreateControl() is not { } control)
            return first;

        // The first boot has already reported the hardware and any warnings.
        var second = await BootAsync(request with { Warn = null }, control, _ => { }, cancellationToken);
        return second.Verdict.Booted ? first : second;
    }

    private async Task<BootResult> BootAsync(
        BootRequest request,
        BootJudge judge,
        Action<VirtualMachine> started,
        CancellationToken cancellationToken
    )
    {
        ConcurrentQueue<string> diskErrors = [];
        var problems = new ProblemLog(time, diskErrors.Enqueue);
        var source = new PinnedBlobSource(vault, problems);
        List<OverlayDisk> disks = [];
        try
        {
            foreach (var snapshot in request.Disks)
            {
                disks.Add(
                    await OverlayDisk.OpenTemporaryAsync(
                        source,
                        snapshot,
                        request.Scratch,
                        problems,
                        time,
                        cancellationToken,
                        request.Image,
                        request.Warn
                    )
                );
            }

            using var directory = SocketDirectory.Create();
            var definition = new VmDefinition(
                RandomNumberGenerator.GetHexString(8, lowercase: true),
                request.Hardware with
                {
                    Network = null,
                    Vnc = null,
                },
                [.. disks.Select(disk => disk.NbdSocket)],
                directory.PathOf("uefi-variables")
            )
            {
                SectorSizes = [.. disks.Select(disk => disk.SectorSize)],
            };
            await using var vm = await VirtualMachine.StartAsync(definition, disks[0], time, cancellationToken);
            started(vm);
            var result = await WatchAsync(vm, judge, cancellationToken);
            if (disks.Find(disk => disk.Failure.IsCompleted) is { } dead)
                throw await dead.Failure;
            return Qualify(result, problems, diskErrors);
        }
        finally
        {
            foreach (var disk in disks)
                await disk.DisposeAsync();
        }
    }

    /// <summary>Damaged data fails even a guest that booted. Other disk errors are not the image's fault.</summary>
    private static BootResult Qualify(BootResult result, ProblemLog problems, ConcurrentQueue<string> diskErrors)
    {
        if (problems.Current.FirstOrDefault(problem => problem.Code == "recovery.data-damaged") is { } damage)
            return result with { Verdict = new(false, $"the image is damaged: {damage.Message.TrimEnd('.')}") };
        if (result.Verdict.Booted || !diskErrors.TryPeek(out var error))
            return result;
        throw new HoldfastException(
            ErrorKind.Unavailable,
            "vm.verification-incomplete",
            $"The boot could not be verified because the VM's disk failed: {error}",
            "Fix the cause, then verify again."
        );
    }

    private async Task<BootResult> WatchAsync(VirtualMachine vm, BootJudge judge, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        Screenshot? beforeShutdown = null;
        while (true)
        {
            await Task.Delay(PollInterval, time, cancellationToken);
            var observation = await ObserveAsync(vm, time.GetElapsedTime(start), cancellationToken);
            if (judge.Observe(observation) is { } verdict)
            {
                if (verdict.Booted && beforeShutdown is not null)
                    return new(verdict, observation, beforeShutdown);
                await Task.Delay(PollInterval, time, cancellationToken); // The screen lags behind the logs.
                return new(verdict, observation, await vm.Console.CaptureAsync(cancellationToken));
            }

            if (judge.WantsPowerButton)
            {
                beforeShutdown = await vm.Console.CaptureAsync(cancellationToken);
                await vm.PressPowerButtonAsync(cancellationToken);
            }
        }
    }

    private static async Task<BootObservation> ObserveAsync(
        VirtualMachine vm,
        TimeSpan elapsed,
        CancellationToken cancellationToken
    )
    {
        // First, so that the counters and logs of a guest that is off are final.
        var isPoweredOff = await vm.IsPoweredOffAsync(cancellationToken);
        var (read, written) = await vm.CountDiskBytesAsync(cancellationToken);
        return new(elapsed)
        {
            IsPoweredOff = isPoweredOff,
            ReadBytes = read,
            WrittenBytes = written,
            SerialLog = await vm.Console.ReadLogAsync(QemuCommandLine.SerialLog, cancellationToken),
            FirmwareLog = await vm.Console.ReadLogAsync(QemuCommandLine.FirmwareLog, cancellationToken),
            ScreenText =
                vm.Hardware.Firmware == Firmware.Bios ? await vm.Console.ReadScreenTextAsync(cancellationToken) : "",
            Resets = vm.Resets,
            HasPanicked = vm.HasPanicked,
        };
    }
}
