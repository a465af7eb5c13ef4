using System.CommandLine;
using Holdfast.Blocks.Exports;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Cli.Vaults;
using Holdfast.Protection.Restores;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.Disks;

/// <summary><c>holdfast export</c></summary>
internal static class ExportCommand
{
    public static Verb Create()
    {
        var (access, filter) = (new VaultAccess { LogsToOutput = true }, new SnapshotChoiceOptions());
        var name = new Argument<string>("SNAPSHOT")
        {
            Description = "The ID or ID prefix of an image or a machine backup, or latest.",
        };
        var format = new Option<string>("--format")
        {
            Description =
                "The file's format: raw, qcow2 (QEMU), vhdx (Hyper-V), vmdk (VMware Workstation, VirtualBox) or vmdk-stream (ESXi).",
            HelpName = string.Join('|', ImageFormats.Exported),
            Required = true,
        };
        format.AcceptOnlyFromAmong([.. ImageFormats.Exported]);
        var image = new ImageFormatOptions();
        var target = new Option<string>("--target", "-t")
        {
            Description = "The file to create. It appears only when it is complete.",
            HelpName = "FILE",
            Required = true,
        };
        var overwrite = new Option<bool>("--overwrite") { Description = "Replace the file if it exists." };
        var verb = new Verb(
            "export",
            "Write a volume image or a machine backup as a virtual disk file.",
            "holdfast export latest --format qcow2 --target web.qcow2 --vault /srv/vault"
        )
        {
            name,
            format,
            target,
            overwrite,
        };
        return filter
            .AddTo(access.AddTo(image.AddTo(verb)))
            .Destructive()
            .Does(
                async (run, cancellationToken) =>
                {
                    var path = run.Get(target)!;
                    Utf8Values.RequireUtf8(path, "--target");
                    if (path.Length == 0)
                        throw new UsageException("target-missing", "--target is empty.", "Name the file to create.");

                    await using var opened = await access.OpenAsync(run, cancellationToken);
                    var vault = await opened.LockedAsync(cancellationToken);
                    var export = new SnapshotExport(vault, new RunDisplay(run), run.Surroundings.Time);
                    var choice = SnapshotChoice.Parse(run.Get(name));
                    var which = await filter.ReadAsync(run, [run.Get(name)], cancellationToken);
                    if (run.IsDryRun)
                    {
                        var snapshot = await export.FindAsync(choice, which, cancellationToken);
                        ImageExport.ValidateTarget(Path.GetFullPath(path), run.Get(overwrite));
                        DryRun.Show(run, FilePreviews.Write(path, $"snapshot {snapshot.ShortId} as {run.Get(format)}"));
                        return;
                    }

                    var (summary, exported) = await export.RunAsync(
                        choice,
                        which,
                        new(run.Get(format)!, Path.GetFullPath(path), run.Get(overwrite)) { Image = image.Read(run) },
                        cancellationToken
                    );
                    run.Report.Result(summary, ExportJson.Default.ExportSummary, _ =>
                        run.Report.Info(summary.Describe())
                    );
                    if (SnapshotDefects.RepairFailure(exported, summary.Target) is { } failure)
                        throw failure;
                }
            );
    }
}
