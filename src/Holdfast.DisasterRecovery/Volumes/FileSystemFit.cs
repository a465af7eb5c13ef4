using System.Globalization;
using Holdfast.Contracts.Formatting;
using Holdfast.Vault.Trees;

namespace Holdfast.DisasterRecovery.Volumes;

/// <summary>Whether the files of a snapshot fit into a new file system, and how to create it so that they do. Pure.</summary>
/// <param name="Arguments">Options for mkfs.</param>
/// <param name="Limits">The features that the files need and the file system lacks, as clauses.</param>
internal sealed record FileSystemFit(
    IReadOnlyList<string> Arguments,
    Estimate Needed,
    Estimate Free,
    IReadOnlyList<string> Limits
)
{
    private const long MiB = 1 << 20;
    private const int MaxExtLinks = 65000;

    /// <summary>Gets why the files cannot fit, as clauses.</summary>
    public IReadOnlyList<string> Problems =>
        Needed.Least <= Free.Most
            ? Limits
            :
            [
                $"the disk is too small: they need at least {Size(Needed.Least)}, and it has room for at most {Size(Free.Most)}",
                .. Limits,
            ];

    /// <summary>Gets whether they fit even by the pessimistic estimates.</summary>
    public bool IsCertain => Limits.Count == 0 && Needed.Most <= Free.Least;

    /// <summary>Gets the bounds that overlap when it is not certain, as a clause.</summary>
    public string Doubt =>
        $"they need {Size(Needed.Least)} to {Size(Needed.Most)}, and it has room for {Size(Free.Least)} to {Size(Free.Most)}";

    public static FileSystemFit Of(FileDemand files, FileSystemTarget target)
    {
        var fit = target.Type switch
        {
            "xfs" => OfXfs(files, target),
            "btrfs" => OfBtrfs(files, target),
            _ => OfExt(files, target),
        };
        return fit with { Limits = [.. fit.Limits, .. CommonLimits(files, target)] };
    }

    private static FileSystemFit OfExt(FileDemand files, FileSystemTarget target)
    {
        var fits = ExtGeometry
            .Candidates(target.Type, target.DiskBytes, target.SectorBytes ?? 512, files.Inodes)
            .Select(geometry => OfExt(files, geometry))
            .ToList();
        return fits.Find(fit => fit.IsCertain)
            ?? fits.OrderBy(fit => fit.Limits.Count).ThenBy(fit => fit.Needed.Most - fit.Free.Least).FirstOrDefault()
            ?? new([], default, default, [$"the disk is too small for their {files.Inodes} inodes"]);
    }

    private static FileSystemFit OfExt(FileDemand files, ExtGeometry geometry)
    {
        var (blocks, isExt4) = (files.InBlocksOf(geometry.BlockBytes), geometry.Type == "ext4");
        var attributeRoom = geometry.BlockBytes - 36;
        var hasLargeAttributes = files.LargestAttributeSet > attributeRoom;
        var extents = new Estimate(0, blocks.Data.Most / 2000);

        // A large value takes an inode of its own, in at least one block.
        var valueInodes = hasLargeAttributes ? blocks.Metadata.Most / geometry.BlockBytes : 0;
        var needed = blocks.Data + blocks.Metadata + (isExt4 ? extents : blocks.BlockMaps);
        var free = geometry.FreeBytes;
        var isShortOfInodes =
            hasLargeAttributes && geometry.Inodes < files.Inodes + ExtGeometry.OwnInodes + valueInodes;
        return new(
            [
                .. Option("-b", geometry.BlockBytes),
                .. Option("-N", geometry.Inodes),
                .. Option("-I", ExtGeometry.InodeBytes),
                .. hasLargeAttributes && isExt4 ? (string[])["-O", "ea_inode"] : [],
            ],
            isShortOfInodes ? needed with { Most = Math.Max(needed.Most, free.Most) } : needed,
            free,
            [
                .. Limit("a file's size in bytes", files.LargestFile, geometry.MaxFileBytes),
                .. Limit("a symbolic link's length", files.LongestLink, geometry.BlockBytes - 1),
                .. Limit("a file's number of hard links", files.MostHardLinks, MaxExtLinks),
                .. isExt4
                    ? []
                    : Limit("a directory's number of subdirectories", files.MostSubdirectories, MaxExtLinks - 2),
                .. isExt4
                    ? []
                    : Limit("the size of a file's extended attributes", files.LargestAttributeSet, attributeRoom),
            ]
        );
    }

    // XFS allocates inodes on demand, by default in at most 25 % of a disk below 1 TiB, and in 1 to 5 % of a larger one.
    private static FileSystemFit OfXfs(FileDemand files, FileSystemTarget target)
    {
        var (blocks, disk, inodes) = (files.InBlocksOf(4096), target.DiskBytes, files.Inodes * 512);
        var inodePercent = Math.Min(100, (200 * inodes / Math.Max(1, disk)) + 1);
        var most = disk - Math.Clamp(disk / 2048, 64 * MiB, 2038 * MiB);
        var defaultPercent =
            disk < 1L << 40 ? 25
            : disk < 50L << 40 ? 5
            : 1;
        return new(
            inodePercent > defaultPercent ? ["-i", $"maxpct={inodePercent}"] : [],
            blocks.Data + Estimate.Exactly(inodes) + new Estimate(0, (2 * blocks.Metadata.Most) + (inodes / 8)),
            new(most - Math.Min(disk / 20, 32 * MiB) - (disk / 40) - (4 * MiB), most),
            [.. Limit("a symbolic link's length", files.LongestLink, 1023)]
        );
    }

    // Metadata is stored twice, in chunks that data cannot use. Small files are part of it.
    private static FileSystemFit OfBtrfs(FileDemand files, FileSystemTarget target)
    {
        var (blocks, disk) = (files.InBlocksOf(4096), target.DiskBytes);
        var chunk =
            disk <= 512 * MiB ? 32 * MiB
            : disk <= 50L << 30 ? 256 * MiB
            : 1024 * MiB;

        // Its compression is weaker than the vault's.
        var least = target.HasOption("compress")
            ? files.CompressedBytes
            : files.InBlocksOf(1024).Data.Least - (files.Inodes * 1024);
        var metadata = (files.Inodes * 2048) + (2 * blocks.Metadata.Most) + (blocks.Data.Most / 200);
        return new(
            [],
            new(Math.Max(0, least) + (files.Inodes * 512), blocks.Data.Most + metadata),
            new(disk - (2 * chunk) - (24 * MiB), disk - (24 * MiB)),
            [
                .. Limit("an extended attribute's size", files.LargestAttribute, 15_900),
                .. Limit("a file's number of hard links", files.MostHardLinks, ushort.MaxValue),
            ]
        );
    }

    private static IEnumerable<string> CommonLimits(FileDemand files, FileSystemTarget target)
    {
        foreach (var limit in Limit("a name's length in bytes", files.LongestName, 255))
            yield return limit;
        foreach (var space in files.AttributeSpaces.Order(StringComparer.Ordinal))
        {
            if (space == "acl" && target.HasOption("noacl"))
                yield return "they have ACLs, and the disk has the mount option noacl";
            else if (space == "user" && target.HasOption("nouser_xattr"))
                yield return "they have extended attributes, and the disk has the mount option nouser_xattr";
            else if (
                space is not ("acl" or "user" or "trusted" or "security")
                && (space, target.Type) != ("btrfs", "btrfs")
            )
                yield return $"they have extended attributes of the namespace '{ByteText.ToPrintable(space)}'";
        }
    }

    private static string[] Limit(string what, long value, long limit) =>
        value > limit ? [$"{what} is {value}, and the limit is {limit}"] : [];

    private static string[] Option(string name, long value) => [name, value.ToString(CultureInfo.InvariantCulture)];

    private static string Size(long bytes) => SizeText.Format(Math.Max(0, bytes));
}
