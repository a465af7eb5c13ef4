using System.CommandLine;
using System.Text.Json.Serialization;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Cli.Vaults;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery;
using Holdfast.Protection.Images;
using Holdfast.Protection.Machines.Rear;
using Holdfast.Protection.Volumes;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.DisasterRecovery;

/// <summary><c>holdfast recover media</c> and <c>holdfast recover copy-disk</c></summary>
internal static class MediaCommands
{
    public static Verb Media()
    {
        var output = new Option<string>("--output", "-o")
        {
            Description = "The ISO image to create.",
            HelpName = "FILE",
            Required = true,
        };
        var overwrite = new Option<bool>("--overwrite") { Description = "Replace the file if it exists." };
        return new Verb(
            "media",
            "Build a bootable ISO image for bare-metal recovery, from this machine's kernel. It contains no password.",
            "holdfast recover media --output /srv/recovery.iso"
        )
        {
            output,
            overwrite,
        }
            .Destructive()
            .Does(
                async (run, cancellationToken) =>
                {
                    var path = Utf8Values.RequireUtf8(run.Get(output), "--output");
                    if (
                        path.Length == 0
                        || Directory.Exists(path)
                        || !Directory.Exists(Path.GetDirectoryName(path = Path.GetFullPath(path)))
                    )
                        throw new UsageException(
                            "media-output",
                            $"--output cannot be '{path}'.",
                            "Name a file in an existing directory."
                        );
                    if (
                        Path.Exists(path) && (!run.Get(overwrite) || path.StartsWith("/dev/", StringComparison.Ordinal))
                    )
                        throw new HoldfastException(
                            ErrorKind.Conflict,
                            "media.exists",
                            $"{path} exists.",
                            "Choose another file. --overwrite replaces an earlier image."
                        );
                    if (run.IsDryRun)
                    {
                        DryRun.Show(run, FilePreviews.Write(path, "the recovery media"));
                        return;
                    }

                    await RecoveryMedia.BuildAsync(
                        AppContext.BaseDirectory,
                        path,
                        line => run.Report.Info(line),
                        cancellationToken
                    );
                    run.Report.Done(
                        new Done($"Built the recovery media {path} ({SizeText.Format(new FileInfo(path).Length)}).")
                    );
                }
            );
    }

    public static Verb CopyDisk()
    {
        var source = new Argument<string>("SOURCE")
        {
            Description = "A block device or image file that is not in use.",
        };
        var target = new Argument<string>("TARGET")
        {
            Description = "An existing block device or image file, at least as large.",
        };
        var overwrite = new Option<bool>("--overwrite") { Description = "Erase a target that holds data." };
        var yes = Confirmation.Option();
        return new Verb(
            "copy-disk",
            "Copy a disk to another, then read the copy back and compare it.",
            "holdfast recover copy-disk /dev/sdb /dev/nvme0n1"
        )
        {
            source,
            target,
            overwrite,
            yes,
        }
            .Destructive()
            .Does(
                async (run, cancellationToken) =>
                {
                    var from = await DiskInspector.InspectAsync(run.Get(source), cancellationToken);
                    if (from.UsedBy is { } user)
                        throw new HoldfastException(
                            ErrorKind.Conflict,
                            "volume.in-use",
                            $"{from.Path} is {user}, so a copy could be inconsistent.",
                            "Release it first."
                        );
                    var check = new TargetDiskCheck(from.Bytes) { Overwrite = run.Get(overwrite) };
                    var to = await check.RequireAsync(run.Get(target), cancellationToken);
                    if (DiskCopy.IsSameDisk(from.Path, to.Path) || (from.Wwid is not null && from.Wwid == to.Wwid))
                        throw new UsageException("same-disk", $"{from.Path} and {to.Path} are the same disk.");
                    if (DiskCopy.IsPartitionOf(from.Path, to.Path))
                        throw new UsageException(
                            "same-disk",
                            $"{from.Path} is a partition of {to.Path}, so the copy would overwrite its source."
                        );
                    if (run.IsDryRun)
                    {
                        DryRun.Show(
                            run,
                            $"Would overwrite {to.Path} ({TargetDiskCheck.Describe(to)}) with {from.Path} ({SizeText.Format(from.Bytes)})."
                        );
                        return;
                    }

                    Confirmation.Ask(
                        run,
                        yes,
                        $"Overwrite {to.Path} ({TargetDiskCheck.Describe(to)}) with {from.Path}?"
                    );

                    var meter = new ImageMeter(to.Path, run.Surroundings.Time);
                    var sha256 = await new RunDisplay(run).WhileAsync(
                        () =>
                            Task.Run(
                                () => DiskCopy.Run(from.Path, to.Path, meter, cancellationToken),
                                cancellationToken
                            ),
                        meter.Read
                    );
                    run.Report.Result(
                        new DiskCopySummary(from.Path, to.Path, from.Bytes, sha256),
                        DiskCopyJson.Default.DiskCopySummary,
                        _ =>
                            run.Report.Line(
                                $"Copied {SizeText.Format(from.Bytes)} to {to.Path} and verified them. SHA-256: {sha256}"
                            )
                    );
                }
            );
    }
}

internal sealed record DiskCopySummary(string Source, string Target, long Bytes, string Sha256);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(DiskCopySummary))]
internal sealed partial class DiskCopyJson : JsonSerializerContext;
