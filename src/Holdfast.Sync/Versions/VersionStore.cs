using System.Globalization;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Model;
using Holdfast.Sync.Scanning;
using Holdfast.Vault.Trees;

namespace Holdfast.Sync.Versions;

/// <summary>Lists and expires the kept versions of a tree. It needs neither an index nor a lock.</summary>
internal static class VersionStore
{
    public const string Name = "versions";
    public const string HourFormat = "yyyyMMddHH";

    public static string PathOf(SyncPath volume) =>
        $"{(volume.IsRoot ? "." : volume.ToText())}/{OwnDirectory.Top}/{Name}";

    /// <summary>Reads a bucket's name, such as <c>2026122605-30d-1f2e3d4c5b6a7988</c>.</summary>
    public static (DateTimeOffset End, int Days)? ParseBucket(string name) =>
        name.Split('-') is [var start, [.. var digits, 'd'], var random]
        && random.Length > VersionSlot.RunLength
        && random.All(char.IsAsciiHexDigit)
        && DateTimeOffset.TryParseExact(
            start,
            HourFormat,
            CultureInfo.InvariantCulture,
            DateTimeStyles.AssumeUniversal,
            out var hour
        )
        && hour.Year < 9000
        && int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var days)
        && days <= EndpointOptions.MaxKeepVersionsDays
            ? (hour.AddHours(1), days)
            : null;

    public static bool HasExpired(string bucket, DateTimeOffset now) =>
        ParseBucket(bucket) is var (end, days) && end.AddDays(days) <= now;

    /// <summary>Returns the newest first.</summary>
    public static List<KeptVersion> List(TreeRoot root, VersionQuery query, CancellationToken cancellationToken)
    {
        List<KeptVersion> versions = [];
        using var store = OwnDirectory.TryOpen(root.Directory, PathOf(SyncPath.Root));
        foreach (var bucket in store is null ? [] : DirectoryListing.Read(store))
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (ParseBucket(bucket) is not { } parsed || parsed.End < query.Since)
                continue;
            using var home = OwnDirectory.TryOpen(store!, bucket);
            if (home is null)
                continue;
            var selected = VersionManifest.Read(home, root.Name).Index().Where(pair => IsSelected(pair.Item, query));
            foreach (var volume in selected.GroupBy(pair => pair.Item.Volume))
            {
                using var directory = OwnDirectory.TryOpen(root.Directory, $"{PathOf(volume.Key)}/{bucket}");
                foreach (var (number, record) in directory is null ? [] : volume.AsEnumerable())
                {
                    if (Describe(directory!, new(bucket, number), record) is { } version)
                        versions.Add(version);
                }
            }
        }

        return [.. versions.AsEnumerable().Reverse().OrderByDescending(version => version.KeptAt)];
    }

    /// <summary>Removes the buckets of one volume whose own retention has passed.</summary>
    public static void RemoveExpired(
        TreeRoot root,
        SyncPath volume,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        try
        {
            using var store = OwnDirectory.TryOpen(root.Directory, PathOf(volume));
            foreach (var bucket in store is null ? [] : OwnDirectory.List(store))
            {
                if (!HasExpired(ByteText.Decode(bucket.Name), now) || !bucket.Allows(Location.Write))
                    continue;
                using var directory = bucket.OpenDirectory();
                foreach (var file in OwnDirectory.List(directory))
                {
                    cancellationToken.ThrowIfCancellationRequested();
                    file.Discard();
                }

                bucket.Discard();
            }
        }
        catch (LinuxError)
        {
            // Another process is removing them, or the next attempt will.
        }
    }

    private static bool IsSelected(VersionRecord record, VersionQuery query) =>
        (record.Path == query.Path || record.Path.IsBeneath(query.Path)) && !(record.KeptAt < query.Since);

    private static KeptVersion? Describe(Descriptor bucket, VersionSlot slot, VersionRecord record) =>
        new Location(bucket, slot.FileName).TryStat() is { Kind: EntryKind.File or EntryKind.Symlink } stat
            ? new()
            {
                Id = slot.Id,
                Run = slot.Run,
                Path = record.Path,
                Kind = stat.Kind,
                Size = stat.Kind == EntryKind.File ? stat.Identity.Size : 0,
                Modified = DateTimeOffset.UnixEpoch.AddTicks(stat.Identity.Modified / 100),
                KeptAt = record.KeptAt,
                WasDeleted = record.WasDeleted,
            }
            : null;
}
