using System.CommandLine;
using System.Text.Json.Serialization;
using Holdfast.Blocks.VirtualMachines;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Disks;
using Holdfast.Cli.Recoveries;
using Holdfast.Cli.Vaults;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Recoveries;
using Holdfast.Workers.Recoveries;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.VirtualMachines;

/// <summary><c>holdfast vm verify</c></summary>
internal sealed class VmVerifyCommand
{
    private readonly VaultAccess _access = new() { SpillsIndex = true };
    private readonly SnapshotChoiceOptions _choice = new();
    private readonly VmOptions _vm = new();
    private readonly ImageFormatOptions _format = new();

    private readonly Option<string?> _screenshot = Arguments.Text(
        "--screenshot",
        "Save the screen as a PNG file, also if the boot fails. An existing file is replaced.",
        "FILE"
    );

    private readonly Option<string?> _expect = Arguments.Text(
        "--expect",
        "Pass when the guest prints this text on its serial port, instead of when it obeys the power button.",
        "TEXT"
    );

    private readonly Option<string?> _scratch = Arguments.Text(
        "--scratch",
        "The directory for the temporary overlay. The default is /var/tmp.",
        "DIR"
    );

    private readonly DurationOption _timeout = new(
        "--timeout",
        "Fail if the guest has not booted by then.",
        BootSettings.DefaultTimeout
    );

    public static Verb Create()
    {
        var command = new VmVerifyCommand();
        var verb = new Verb(
            "verify",
            "Verify that an image snapshot or a machine backup boots, in an isolated VM. Exits with 4 if it does not.",
            "holdfast vm verify latest --screenshot boot.png --vault /srv/vault --password-file /etc/vault.password",
            "holdfast vm verify latest --expect login: --timeout 5m"
        )
        {
            command._screenshot,
            command._expect,
            command._timeout,
            command._scratch,
        };
        return command
            ._access.AddTo(command._choice.AddTo(command._vm.AddTo(command._format.AddTo(verb))))
            .Does(command.RunAsync);
    }

    private async Task<int> RunAsync(Invocation run, CancellationToken cancellationToken)
    {
        var (names, hardware) = (_vm.ReadSnapshots(run), _vm.ReadHardware(run));
        var (expected, scratch) = (run.Get(_expect), run.Get(_scratch) ?? "/var/tmp");
        if (expected is not null && !BootSettings.IsValidText(expected))
            throw VmOptions.Invalid(run, _expect, BootSettings.TextHint);
        if (!BootSettings.IsValidTimeout(run.Get(_timeout)))
            throw VmOptions.Invalid(run, _timeout, BootSettings.TimeoutHint);
        if (!Directory.Exists(scratch))
            throw VmOptions.Invalid(run, _scratch, "Use an existing directory.");
        var file = run.Get(_screenshot);
        if (
            file is not null
            && (
                file == "" || Directory.Exists(file) || !Directory.Exists(Path.GetDirectoryName(Path.GetFullPath(file)))
            )
        )
            throw VmOptions.Invalid(run, _screenshot, "Name a file in an existing directory.");

        await using var opened = await _access.OpenAsync(run, cancellationToken, asItIs: true);
        await using var held = await ReadLock.TakeAsync(
            opened.Repository,
            run.Report.Warn,
            run.Surroundings.Time,
            cancellationToken
        );
        var vault = await opened.LoadedAsync(cancellationToken);
        var choice = new RecoveryRequest(RecoveryKind.Vm, scratch)
        {
            SnapshotNames = names,
            Filter = _choice.Read(run),
            Use = new() { IsInspection = true },
        };
        var snapshots = await RecoverySnapshots.ChooseAsync(run.ForRecovery(), vault, choice, cancellationToken);
        var result = await new BootVerifier(vault, run.Surroundings.Time).RunAsync(
            new(snapshots, hardware, scratch, expected, run.Get(_timeout))
            {
                Image = _format.Read(run),
                Warn = run.Report.Warn,
            },
            vm =>
            {
                VmTexts.WarnOfEmulation(vm, run.Report.Warn);
                run.Report.Info($"Booting snapshot {snapshots[0].ShortId} ({VmTexts.Describe(vm)}).");
            },
            cancellationToken
        );

        var (booted, reason) = result.Verdict;
        var verification = new ManualVerification(vault, run.Report.Warn, run.Surroundings.Time);
        await verification.RecordAsync(snapshots[0], booted, cancellationToken);
        var seconds = Math.Round(result.Last.Elapsed.TotalSeconds, 1);
        run.Report.Result(
            new BootReport(snapshots[0].Id, booted, reason, seconds, result.Last.ReadBytes, result.Last.WrittenBytes),
            BootReportJson.Default.BootReport,
            _ => run.Report.Line($"Snapshot {snapshots[0].ShortId} {(booted ? "booted" : "did not boot")}: {reason}.")
        );
        if (file is not null)
            Save(file, result.Screenshot);
        return (int)(booted ? ExitCode.Ok : ExitCode.Conflict);
    }

    private static void Save(string file, Screenshot screenshot)
    {
        try
        {
            File.WriteAllBytes(file, screenshot.ToPng());
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new HoldfastException(
                ErrorKind.Invalid,
                "vm.screenshot-not-saved",
                $"The screenshot cannot be saved as {file}: {error.Message.TrimEnd('.')}.",
                "Choose a writable file for --screenshot.",
                error
            );
        }
    }
}

internal sealed record BootReport(
    string Snapshot,
    bool Booted,
    string Reason,
    double Seconds,
    long ReadBytes,
    long WrittenBytes
);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(BootReport))]
internal sealed partial class BootReportJson : JsonSerializerContext;
