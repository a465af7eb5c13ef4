using System.CommandLine;
using System.Security.Cryptography;
using Holdfast.Blocks.Overlays;
using Holdfast.Blocks.VirtualMachines;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Disks;
using Holdfast.Cli.Recoveries;
using Holdfast.Cli.Vaults;
using Holdfast.Contracts.Recoveries;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Reporting;
using Holdfast.Protection.VirtualMachines;
using Holdfast.Workers.Recoveries;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.VirtualMachines;

/// <summary><c>holdfast vm start</c></summary>
internal sealed class VmStartCommand
{
    private readonly VaultAccess _access = new() { SpillsIndex = true };
    private readonly SnapshotChoiceOptions _choice = new();
    private readonly VmOptions _vm = new();
    private readonly ImageFormatOptions _format = new();
    private readonly VmNetworkOptions _network = new();
    private readonly Option<string?> _name = Arguments.Text("--name", "The name in 'holdfast recovery list'.", "NAME");

    private readonly Option<string?> _state = Arguments.Text(
        "--state",
        "The directory for the guest's changes. Use it again to resume. The default is a new directory, which is "
            + "deleted at the end if the guest changed nothing.",
        "DIR"
    );

    private readonly Option<string?> _base = Arguments.Text(
        "--base",
        "A raw disk that was already built from the machine backup. The first start moves it into the state directory.",
        "FILE"
    );

    private readonly DurationOption _shutdownTimeout = new(
        "--shutdown-timeout",
        "How long the guest gets to shut down when the command is stopped.",
        TimeSpan.FromSeconds(10)
    );

    public static Verb Create()
    {
        var command = new VmStartCommand();
        var verb = new Verb(
            "start",
            "Boot an image snapshot without restoring it, or a machine backup. Changes go to an overlay. The default is no network.",
            "holdfast vm start latest --vault /srv/vault --password-file /etc/vault.password",
            "holdfast vm start 4f2a9c1e --state /srv/recovery/shop --vnc 127.0.0.1:5900 --vnc-password-file /root/vnc"
        )
        {
            command._state,
            command._base,
            command._name,
            command._shutdownTimeout,
        };
        return command
            ._access.AddTo(
                command._choice.AddTo(command._network.AddTo(command._vm.AddTo(command._format.AddTo(verb))))
            )
            .Does(command.RunAsync);
    }

    private static string NewStateDirectory(Invocation run) =>
        Path.Join(run.Recoveries().DefaultStateParent, $"vm-{RandomNumberGenerator.GetHexString(8, lowercase: true)}");

    private async Task RunAsync(Invocation run, CancellationToken cancellationToken)
    {
        var (vnc, vncPassword) = _network.ReadVnc(run);
        var hardware = _vm.ReadHardware(run) with
        {
            Network = _network.ReadNetwork(run),
            Cards = _network.ReadCards(run),
            Vnc = vnc,
        };
        if (run.Get(_shutdownTimeout) > TimeSpan.FromDays(1))
            throw VmOptions.Invalid(run, _shutdownTimeout, "Use at most 24h.");
        if (run.Has(_base) && !run.Has(_state))
            throw VmOptions.Invalid(run, _base, "Add --state, so that the disk is not deleted at the end.");
        var request = new RecoveryRequest(RecoveryKind.Vm, run.Get(_state) ?? NewStateDirectory(run))
        {
            Name = run.Get(_name),
            Access = _access.ForRecovery(run),
            SnapshotNames = _vm.ReadSnapshots(run),
            Filter = _choice.Read(run),
        };

        await using var session = await RecoverySession.OpenAsync(run.ForRecovery(), request, cancellationToken);
        if (run.Get(_base) is { } prepared)
        {
            if (!session.Snapshots[0].Facts.IsMachine)
                throw VmOptions.Invalid(run, _base, "It applies only to a machine backup.");
            new OverlayFiles(session.State.DataPath, 0).AdoptBase(prepared);
        }

        bool isChanged;
        await using (var disks = await RecoveryDisks.OpenAsync(session, _format.Read(run), cancellationToken))
        {
            var guest = new VmRecovery(session, disks, run.Get(_shutdownTimeout));
            if (await guest.RunAsync(hardware, vncPassword, (vm, status) => ReportReady(run, session, vm, status)))
                run.Report.Line("The guest has powered off.");
            isChanged = disks.Disks.Any(disk => disk.ChangedBytes > 0);
        }

        if (session.IsDiscarding)
            return;
        var path = session.State.Path;
        if (run.Get(_state) is null && !isChanged)
        {
            await session.DiscardAsync();
            run.Report.Line($"The overlay has no changes, so {path} was deleted.");
            return;
        }

        // The vault is not repeated as typed, because its URL may hold a password.
        string[] resume =
        [
            .. session.Snapshots.Select(VmSnapshot.NameOf),
            "--state",
            path,
            "--vault",
            session.Source.Vault.Backend.Location,
            .. TypedOptions(run, name => name is not ("--state" or "--vault" or "--repository-file")),
        ];
        string[] discard =
        [
            path,
            .. TypedOptions(run, name => name is "--password-file" or "--password-command" or "--cacert"),
        ];
        run.Report.Line($"The VM's disks are kept in {path}, and their snapshots stay pinned.");
        run.Report.Line($"  Resume:  holdfast vm start {ShellCommand.Format(resume)}");
        run.Report.Line($"  Discard: holdfast recovery discard {ShellCommand.Format(discard)}");
    }

    private static IEnumerable<string> TypedOptions(Invocation run, Func<string, bool> includes) =>
        run
            .Parsed.CommandResult.Command.Options.Where(option => run.Has(option) && includes(option.Name))
            .SelectMany(option =>
                run.Parsed.GetResult(option)!.Tokens is { Count: > 0 } tokens
                    ? tokens.SelectMany(token => new[] { option.Name, token.Value })
                    : [option.Name]
            );

    private static void ReportReady(Invocation run, RecoverySession session, VirtualMachine vm, RecoveryStatus status)
    {
        run.Report.Result(status, RecoveryJson.Default.RecoveryStatus, _ =>
            run.Report.Line(
                $"VM {session.Name} is running ({VmTexts.Describe(vm)}) "
                    + $"from {string.Join(", ", session.Snapshots.Select(one => $"snapshot {NameText.ForPeople(VmSnapshot.NameOf(one))}"))}. "
                    + $"State: {session.State.Path}. "
                    + $"Screen: {status.Location ?? $"holdfast recovery screenshot {session.Name} -o FILE"}"
            )
        );
        run.Report.Out.Flush();
    }
}
