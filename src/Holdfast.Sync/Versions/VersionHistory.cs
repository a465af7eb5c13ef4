using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Index;
using Holdfast.Sync.Model;
using Holdfast.Sync.Scanning;
using Holdfast.Vault.Blobs;

namespace Holdfast.Sync.Versions;

/// <summary>
/// Thins the versions of files that the sync overwrites again and again. For each such path, the index has the hash
/// that was last delivered and the versions that may be thinned. A version that is not listed there stays.
/// </summary>
internal sealed class VersionHistory(Replica replica, FileIndex index)
{
    private const string KeyPrefix = "versions ";

    public static void RemoveExpired(FileIndex index, DateTimeOffset now) => index.RemoveExpiredValues(KeyPrefix, now);

    /// <summary>Notes that an operation displaced a row's file. Returns whether older versions were removed.</summary>
    public bool Add(BatchItem item, IndexRow displaced)
    {
        if (
            replica.Options.KeepVersionsDays == 0
            || (displaced.Kind, item.Entry.Kind) is not (EntryKind.File, EntryKind.File)
        )
            return false;
        var (key, now) = (KeyPrefix + item.Path.ToText(), replica.Time.GetUtcNow());
        var (delivered, versions) = Decode(index.GetExpiringValue(key));
        if (item.Slot is { } slot && delivered is not null && displaced.Entry.Hash == delivered)
            versions.Add(new(slot, now, displaced.Stat.Size, displaced.Stat.Modified));

        // A version that has expired, was restored or was written to cannot stand in for another.
        versions.RemoveAll(version => VersionStore.HasExpired(version.Slot.Bucket, now));
        if (VersionThinning.Surplus(versions, now).Count > 0)
            versions.RemoveAll(version => !IsIntact(item.Volume, version));
        var surplus = VersionThinning.Surplus(versions, now);
        foreach (var version in surplus)
            Remove(item.Volume, version.Slot);

        // After an append no version is kept, so the new file may hold the only copy of a local edit.
        var holdsLocalEdit = item.IsAppend && displaced.Entry.Hash != delivered;
        index.SetExpiringValue(
            key,
            Encode(holdsLocalEdit ? null : index.Get(item.Path)?.Entry.Hash, versions.Except(surplus)),
            now.AddDays(replica.Options.KeepVersionsDays)
        );
        return surplus.Count > 0;
    }

    private static byte[] Encode(BlobId? delivered, IEnumerable<DeliveredVersion> versions)
    {
        using var buffer = new MemoryStream();
        using var writer = new BinaryWriter(buffer);
        Span<byte> hash = stackalloc byte[BlobId.Length];
        delivered.GetValueOrDefault().CopyTo(hash);
        writer.Write(hash);
        foreach (var version in versions)
        {
            writer.Write(version.Slot.Bucket);
            writer.Write(version.Slot.Number);
            writer.Write(version.KeptAt.UtcTicks);
            writer.Write(version.Size);
            writer.Write(version.Modified);
        }

        return buffer.ToArray();
    }

    private static (BlobId? Delivered, List<DeliveredVersion> Versions) Decode(byte[] bytes)
    {
        List<DeliveredVersion> versions = [];
        if (bytes.Length < BlobId.Length)
            return (null, versions);
        using var reader = new BinaryReader(new MemoryStream(bytes));
        try
        {
            var delivered = new BlobId(reader.ReadBytes(BlobId.Length));
            while (reader.BaseStream.Position < bytes.Length)
            {
                var slot = new VersionSlot(reader.ReadString(), reader.ReadInt32());
                versions.Add(new(slot, new(reader.ReadInt64(), TimeSpan.Zero), reader.ReadInt64(), reader.ReadInt64()));
            }

            return (delivered, versions);
        }
        catch (Exception error) when (error is IOException or FormatException or ArgumentException)
        {
            throw IndexException.Damage("a version history is invalid");
        }
    }

    private bool IsIntact(SyncPath volume, DeliveredVersion version)
    {
        using var bucket = TryOpenBucket(volume, version.Slot);
        try
        {
            var found = bucket is null ? null : new Location(bucket, version.Slot.FileName).TryStat()?.Identity;
            return (found?.Size, found?.Modified) == (version.Size, version.Modified);
        }
        catch (LinuxError)
        {
            return false;
        }
    }

    private void Remove(SyncPath volume, VersionSlot slot)
    {
        using var bucket = TryOpenBucket(volume, slot);
        if (bucket is not null)
            new Location(bucket, slot.FileName).Discard();
    }

    private Descriptor? TryOpenBucket(SyncPath volume, VersionSlot slot)
    {
        try
        {
            var path = $"{VersionStore.PathOf(volume)}/{slot.Bucket}";
            return OwnDirectory.TryOpen(replica.Root.Directory, path, LibC.Directory | LibC.PathOnly);
        }
        catch (LinuxError)
        {
            return null;
        }
    }
}
