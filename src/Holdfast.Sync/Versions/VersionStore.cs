using System.Globalization;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Model;
using Holdfast.Sync.Scanning;
using Holdfast.Vault.Trees;

namespace Holdfast.Sync.Versions;

/// <summary>Names and expires the kept versions of a tree. It needs neither an index nor a lock.</summary>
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

    /// <summary>The records of all buckets that this account wrote, oldest first.</summary>
    public static List<(VersionSlot Slot, VersionRecord Record)> ReadRecords(TreeRoot root)
    {
        List<(VersionSlot Slot, VersionRecord Record)> records = [];
        using var store = OwnDirectory.TryOpen(root.Directory, PathOf(SyncPath.Root));
        foreach (
            var name in (store is null ? [] : DirectoryListing.Read(store)).Where(name => ParseBucket(name) is not null)
        )
        {
            using var bucket = OwnDirectory.TryOpen(store!, name);
            if (bucket is not null && OwnDirectory.IsOwn(bucket))
                records.AddRange(
                    VersionManifest.Read(bucket).Select(pair => (new VersionSlot(name, pair.Key), pair.Value))
                );
        }

        return [.. records.OrderBy(one => one.Record.KeptAt)];
    }

    public static Descriptor? TryOpenBucket(TreeRoot root, SyncPath volume, string bucket) =>
        OwnDirectory.TryOpen(root.Directory, $"{PathOf(volume)}/{bucket}");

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
}
