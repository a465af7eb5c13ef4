using Holdfast.Contracts.Formatting;
using Holdfast.DisasterRecovery.Volumes;
using Holdfast.Protection.Restores;

namespace Holdfast.DisasterRecovery.Rebuilds;

/// <summary>Compares the data of a rebuild with the new hosts' disks and accounts. Pure.</summary>
internal static class RebuildChecks
{
    // No file system gives more of its device to files.
    private const double MostUsable = 0.95;

    public static IEnumerable<string> Blockers(RebuildFacts facts) =>
        from disk in facts.Disks.SelectMany(role => role.Disks)
        where disk is { Content: not null, Targets: [_, ..] }
        let items = facts.Items.Where(item => item.Volume?.Id == disk.Volume.Id).ToList()
        where items.Count > 0
        let needed = NeededOn(disk, items)
        let size = disk.Content!.IsImage ? disk.Content.Bytes : disk.Targets[0].Disk.Bytes
        where needed > size * MostUsable
        let jobs = string.Join(", ", items.Select(item => item.Source).Distinct())
        select $"The data of {disk.Volume.Id} needs at least {SizeText.Format(needed)}, but its file system gets "
            + $"{SizeText.Format(size)}. "
            + (disk.Content!.IsImage ? "" : "Name a larger disk in --devices. ")
            + $"To leave data out, add --skip with its job: {jobs}.";

    public static IEnumerable<string> AccountWarnings(RebuildFacts facts)
    {
        var disks = facts.Disks.SelectMany(role => role.Disks).ToList();
        var maps = disks
            .Select(disk => disk.Content)
            .Concat(facts.Items.Select(item => item.Content))
            .Select(content => content?.Accounts)
            .OfType<AccountMap>()
            .ToList();
        if (AccountMap.ListChanged(maps) is { } changed)
            yield return $"These accounts have other IDs on this host: {changed}. "
                + (
                    facts.Mapping.OwnershipByName
                        ? "Their files get the new IDs. To keep the numbers, as containers need, add --numeric-owners."
                        : "Their files keep the former numbers, and so belong to other accounts."
                );
        if (AccountMap.DescribeUnmapped(maps) is { } unmapped)
            yield return unmapped;
        foreach (var disk in disks.Where(disk => disk.Content?.IsImage == true))
            yield return $"{disk.Volume.Id} comes from an image, whose files keep their numeric owners. Check them.";
    }

    // A directory replaces its copy in the disk's snapshot, while a database is restored beside its copy.
    private static long NeededOn(VolumeFacts disk, List<RebuildItem> items)
    {
        var bytes = items.ToLookup(item => item.Kind == RebuildItemKind.Files, item => item.Bytes);
        var files = bytes[true].DefaultIfEmpty().Max();
        return bytes[false].Sum() + Math.Max(files, disk.Content!.IsImage ? 0 : disk.Content.Bytes);
    }
}
