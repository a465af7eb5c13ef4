using System.CommandLine;
using Holdfast.Blocks.Scsi;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Disks;
using Holdfast.Cli.Recoveries;
using Holdfast.Cli.Vaults;
using Holdfast.Contracts.Recoveries;
using Holdfast.Workers.Recoveries;

namespace Holdfast.Cli.Iscsi;

/// <summary><c>holdfast iscsi serve</c></summary>
internal sealed class IscsiServeCommand
{
    private readonly VaultAccess _vault = new() { SpillsIndex = true };
    private readonly SnapshotChoiceOptions _filter = new();
    private readonly IscsiAccessOptions _access = new();
    private readonly ImageFormatOptions _format = new("For snapshots: ");
    private readonly Argument<string[]> _snapshots = SnapshotChoiceOptions.Several();
    private readonly Option<string[]> _images = Arguments.Repeated(
        "--image",
        "A raw image file or block device to serve after the snapshots. Initiators write to it directly.",
        "FILE"
    );
    private readonly Option<string> _state = new("--state")
    {
        Description = "The directory for overlays and reservations. Use the same one to resume.",
        HelpName = "DIR",
        Required = true,
    };
    private readonly Option<string?> _name = Arguments.Text("--name", "The name in 'holdfast recovery list'.", "NAME");
    private readonly Option<bool> _writeThrough = new("--write-through")
    {
        Description = "Flush every write before acknowledging it. This is the default.",
    };
    private readonly Option<bool> _writeCache = new("--write-cache")
    {
        Description = "Acknowledge writes before they are durable. A crash then loses unflushed ones unnoticed.",
    };

    public static Verb Create() => new IscsiServeCommand().Build();

    private Verb Build()
    {
        var verb = new Verb(
            "serve",
            "Serve volume snapshots and image files as writable iSCSI disks.",
            "holdfast iscsi serve latest --listen 127.0.0.1 --iqn iqn.2026-01.com.example:disks --state /srv/iscsi",
            "holdfast iscsi serve --image /srv/disk.img --listen 192.0.2.10 --iqn iqn.2026-01.com.example:disks "
                + "--state /srv/iscsi --chap-user backup --chap-secret-file /etc/holdfast/chap"
        )
        {
            _snapshots,
            _images,
            _state,
            _name,
            _writeThrough,
            _writeCache,
        };
        return _filter.AddTo(_vault.AddTo(_access.AddTo(_format.AddTo(verb)))).Does(RunAsync);
    }

    private async Task RunAsync(Invocation run, CancellationToken cancellationToken)
    {
        var options = _access.Read(run);
        if (run.Get(_writeThrough) && run.Get(_writeCache))
            throw new UsageException("invalid", "--write-cache cannot be combined with --write-through.");
        var writesThrough = run.Has(_writeThrough) ? run.Get(_writeThrough) : !run.Get(_writeCache);
        await using var session = await RecoverySession.OpenAsync(
            run.ForRecovery(),
            ReadRequest(run),
            cancellationToken
        );
        List<string> paths = [.. run.Get(_images).Select(path => Path.GetFullPath(path))];
        var target = new IscsiRecovery(session, options, paths, writesThrough);
        await target.ServeAsync(_format.Read(run), status => ReportReady(run, status), cancellationToken);
    }

    private RecoveryRequest ReadRequest(Invocation run)
    {
        var (snapshots, images) = (run.Get(_snapshots), run.Get(_images));
        if (snapshots.Length + images.Length is 0 or > ScsiTarget.MaxLuns)
        {
            throw new UsageException(
                "luns-invalid",
                $"A target needs 1 to {ScsiTarget.MaxLuns} disks.",
                "Name snapshots, or image files with --image."
            );
        }

        if (snapshots.Length == 0 && Array.Find(_format.All, run.Has) is { } option)
            throw new UsageException(
                "invalid",
                $"{option.Name} applies only to snapshots.",
                "--image serves a raw disk with sectors of 512 bytes."
            );
        if (images.Append(run.Get(_state)).Any(path => path.Length == 0))
            throw new UsageException("path-empty", "--image and --state cannot be empty.");
        return new(RecoveryKind.Iscsi, run.Get(_state))
        {
            Name = run.Get(_name),
            Access = snapshots.Length > 0 ? _vault.ForRecovery(run) : null,
            SnapshotNames = snapshots,
            Filter = _filter.Read(run),
        };
    }

    private static void ReportReady(Invocation run, RecoveryStatus status)
    {
        var luns = status.Disks!.Count;
        var range = luns == 1 ? "LUN 0" : $"LUNs 0 to {luns - 1}";
        var sources = string.Join(", ", status.Snapshots.Select(id => $"snapshot {id[..8]}"));
        if (run.Json)
            run.Report.JsonLine(status, RecoveryJson.Default.RecoveryStatus);
        else
            run.Report.Line($"Serving {range}{(sources.Length > 0 ? $" ({sources})" : "")} at {status.Location}");
        run.Report.Out.Flush();
    }
}
