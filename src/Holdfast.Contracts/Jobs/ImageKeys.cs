using System.Globalization;
using Holdfast.Configuration;
using static Holdfast.Configuration.Jobs.JobProperties;

namespace Holdfast.Contracts.Jobs;

/// <summary>The job keys that say how to read a disk image.</summary>
internal static class ImageKeys
{
    public static readonly PropertyRule Format = Text(
        "image-format",
        "The format of a disk image: raw, qcow2, vmdk, vhdx or vhd. An image job defaults to the file's extension, and other jobs to what the backup recorded."
    );

    public static readonly PropertyRule SectorSize = Text(
        "sector-size",
        "The sector size of a disk image: 512 or 4096. The default is that of the device, or what the partition table shows."
    );

    public static readonly PropertyRule BackingFiles = Phrases(
        "backing-files",
        "The backing files of a qcow2 or VMDK file, nearest first. The default is those that a running qemu has open."
    );

    public static readonly PropertyRule With = List("with", "With inside: the snapshots of the guest's other disks.");

    public static readonly PropertyRule LuksKeyFiles = Phrases(
        "luks-key-files",
        "With inside: files on the node that hold a LUKS passphrase or key."
    );

    public static IEnumerable<string> Names =>
        ((PropertyRule[])[Format, SectorSize, BackingFiles, With, LuksKeyFiles]).Select(key => key.Name);

    public static string? ReadFormat(JobOptionsReader reader) => reader.Choice(Format.Name, ImageFormats.All);

    public static int? ReadSectorSize(JobOptionsReader reader) =>
        int.TryParse(
            reader.Choice(SectorSize.Name, ImageFormats.SectorSizes),
            CultureInfo.InvariantCulture,
            out var size
        )
            ? size
            : null;

    public static IReadOnlyList<string> ReadPaths(JobOptionsReader reader, PropertyRule key)
    {
        var paths = reader.Selection(key.Name);
        reader.CheckAbsolute(key.Name, paths);
        return paths;
    }
}
