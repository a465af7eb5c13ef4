using Holdfast.Contracts.Disks;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Volumes;

/// <summary>Derives what a new file system needs from a disk's mount options and from its snapshot. Pure.</summary>
internal static class MountNeeds
{
    private const string TopLevelId = "5";
    private const string FirstSubvolumeId = "256";

    // They name devices or places of the lost file system, or a format that mkfs no longer creates.
    private static readonly string[] Unusable =
    [
        "journal_dev",
        "journal_path",
        "sb",
        "logdev",
        "rtdev",
        "device",
        "nospace_cache",
    ];

    /// <summary>Returns what a snapshot records about a volume's disk; null for one of an earlier release.</summary>
    public static RecordedDisk? RecordedIn(Snapshot? snapshot, string volume) =>
        snapshot?.Facts.Disks.FirstOrDefault(disk => disk.Volume == volume);

    public static FileSystemFeatures Of(FileSystemTarget target)
    {
        var features = target.Type switch
        {
            "xfs" => OfXfs(target),
            "btrfs" => OfBtrfs(target),
            _ => OfExt(target),
        };
        var unusable = target.Options.Where(option =>
            Unusable.Contains(option.Split('=')[0]) || option is "space_cache" or "space_cache=v1"
        );
        return features with { UnusableOptions = [.. features.UnusableOptions, .. unusable] };
    }

    /// <summary>The warnings of a plan that creates this file system for a volume.</summary>
    public static IEnumerable<string> Warnings(string volume, FileSystemTarget target)
    {
        var features = Of(target);
        foreach (var option in features.UnusableOptions)
        {
            yield return $"The mount option {option} of {volume} will not work with its new file system. Remove it "
                + "from the role, or the role will not start.";
        }

        if (features.Quotas.Count > 0 || target.Options.Any(IsQuotaOption))
            yield return $"A file snapshot has no quota limits and no project IDs. Set those of {volume} again.";
    }

    private static bool IsQuotaOption(string option) =>
        option.Contains("quota", StringComparison.Ordinal) && option != "noquota";

    // With usrjquota or grpjquota, the quotas are ordinary files, and the snapshot has them.
    private static FileSystemFeatures OfExt(FileSystemTarget target)
    {
        var declared = target.Options.Select(option => option == "quota" ? "usrquota" : option);
        var known = target.Recorded?.Quotas ?? declared;
        var hasFiles = target.HasOption("usrjquota=") || target.HasOption("grpjquota=");
        string[] projects = target.Options.Contains("prjquota") ? ["prjquota"] : [];
        return target.Type == "ext4"
            ? new()
            {
                Quotas = [.. projects.Union(hasFiles ? [] : known.Intersect(["usrquota", "grpquota", "prjquota"]))],
            }
            : new() { UnusableOptions = projects };
    }

    private static FileSystemFeatures OfXfs(FileSystemTarget target) =>
        new()
        {
            Arguments =
            [
                .. target.SectorBytes > 512 ? (string[])["-s", $"size={target.SectorBytes}"] : [],
                .. (target.ValueOf("sunit"), target.ValueOf("swidth")) is ({ } unit, { } width)
                    ? (string[])["-d", $"sunit={unit},swidth={width}"]
                    : [],
            ],
        };

    // Only the first subvolume of a new file system has a known ID.
    private static FileSystemFeatures OfBtrfs(FileSystemTarget target)
    {
        var id = target.ValueOf("subvolid");
        var path = target.ValueOf("subvol")
            ?? (
                id == FirstSubvolumeId
                    ? target.Recorded?.Subvolume.Trim('/') is [_, ..] name
                        ? name
                        : "data"
                    : null
            );
        var parts = path?.Split('/', StringSplitOptions.RemoveEmptyEntries) ?? [];
        if (parts.Any(part => part is "." or ".."))
            return new()
            {
                UnusableOptions = [.. target.Options.Where(one => one.StartsWith("subvol", StringComparison.Ordinal))],
            };
        return new()
        {
            Subvolume = parts.Length == 0 ? null : string.Join('/', parts),
            UnusableOptions =
                id is null || id == (parts.Length == 0 ? TopLevelId : FirstSubvolumeId) ? [] : [$"subvolid={id}"],
        };
    }
}
