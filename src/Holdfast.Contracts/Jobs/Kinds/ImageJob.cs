using static Holdfast.Configuration.Jobs.JobProperties;

namespace Holdfast.Contracts.Jobs;

/// <summary><c>run: image</c> backs up a block device or an image file.</summary>
public sealed record ImageJob(JobVault Vault, BackupSettings Settings, string Host, string Path) : VaultJob(Vault)
{
    public static JobKind<ImageJob> Kind { get; } =
        new(
            "image",
            [
                .. JobVault.Properties,
                Text(
                    "path",
                    "Absolute path of the block device or image file that an image job backs up. A mounted device must be an LVM logical volume, so that it can be snapshotted."
                ),
                ImageKeys.Format,
                ImageKeys.SectorSize,
                ImageKeys.BackingFiles,
                SharedKeys.Host,
                .. BackupSettings.Properties,
            ],
            Read
        );

    public string? ImageFormat { get; init; }

    public int? SectorSize { get; init; }

    public IReadOnlyList<string> BackingFiles { get; init; } = [];

    public override IEnumerable<string> DataPaths() => [Path, .. BackingFiles];

    public override string SnapshotHost() => Host;

    private static ImageJob Read(JobOptionsReader reader) =>
        new(
            JobVault.Read(reader),
            BackupSettings.Read(reader, "full", "incremental"),
            reader.Text("host") ?? reader.Job,
            reader.RequiredPath("path", "an image job needs the device or the image file")
        )
        {
            ImageFormat = ImageKeys.ReadFormat(reader),
            SectorSize = ImageKeys.ReadSectorSize(reader),
            BackingFiles = ImageKeys.ReadPaths(reader, ImageKeys.BackingFiles),
        };
}
