using System.Collections.Concurrent;
using System.Globalization;
using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Model;
using Holdfast.Sync.Scanning;
using Holdfast.Vault.Blobs;

namespace Holdfast.Sync.Endpoints;

/// <summary>The private directory in which one batch builds files, on the file system that will hold them.</summary>
internal sealed class StagingArea : IDisposable
{
    public const string Name = "partial";

    private const long MaxReserve = 32 << 20;
    private const long MaxAllowance = 8 << 20;

    private static readonly TimeSpan PartialLifetime = TimeSpan.FromDays(7);

    // The partial files that a batch of this process is writing.
    private static readonly ConcurrentDictionary<(Replica, SyncPath), StagingArea> Claims = new();

    private static long s_lastNumber;

    private readonly Replica _replica;
    private readonly List<SyncPath> _claimed = [];
    private long _allowance;

    public StagingArea(Replica replica, SyncPath volume)
    {
        _replica = replica;
        if (volume.IsRoot)
        {
            Directory = OwnDirectory.Ensure(replica.State.Directory, Name);
        }
        else
        {
            using var top = replica.Root.OpenDirectory(volume, toRead: true);
            if (!IsMounted(top))
                throw new LinuxError(Errno.NoSuchFile, "open");
            Directory = OwnDirectory.Ensure(top, OwnDirectory.Top, Name, replica.SyncId);
        }

        Volume = VolumeStat.Of(Directory);
    }

    public Descriptor Directory { get; }

    /// <inheritdoc cref="VolumeStat.IsNative"/>
    public bool IsNative => Volume.IsNative;

    /// <summary>Gets the file system as it was at the start.</summary>
    public VolumeStat Volume { get; }

    /// <summary>Returns null if nothing was ever staged on this volume.</summary>
    public static Descriptor? TryOpen(Replica replica, SyncPath volume) =>
        volume.IsRoot
            ? OwnDirectory.TryOpen(replica.State.Directory, Name)
            : OwnDirectory.TryOpen(
                replica.Root.Directory,
                $"{volume.ToText()}/{OwnDirectory.Top}/{Name}/{replica.SyncId}"
            );

    public static string PartialName(SyncPath path) => "p" + BlobId.Of(path.Bytes).ToString()[..32];

    public static bool IsPartial(Location file) => file.Name[0] == 'p';

    /// <summary>Removes abandoned partial files and, at the start, the temporary files of an earlier process.</summary>
    public static void Clean(Replica replica, SyncPath volume, bool atStart)
    {
        try
        {
            using var directory = TryOpen(replica, volume);
            var limit = (replica.Time.GetUtcNow() - PartialLifetime - DateTimeOffset.UnixEpoch).Ticks * 100;
            foreach (var file in directory is null ? [] : OwnDirectory.List(directory))
            {
                if (IsPartial(file) ? file.TryStat()?.Identity.Changed < limit : atStart)
                    DiscardWithContents(file);
            }
        }
        catch (LinuxError)
        {
            // The first write to this volume reports what is wrong with it.
        }
    }

    /// <summary>Removes a file, or a directory with the files in it, if possible.</summary>
    public static void DiscardWithContents(Location location)
    {
        if (location.TryStat()?.Kind == EntryKind.Directory && location.Allows(Location.Read))
        {
            using var directory = location.OpenDirectory();
            foreach (var file in OwnDirectory.List(directory))
                file.Discard();
        }

        location.Discard();
    }

    public Location NewTemporary() =>
        new(Directory, string.Create(CultureInfo.InvariantCulture, $"t{Interlocked.Increment(ref s_lastNumber)}"));

    /// <summary>Returns the path's partial file, unless another batch is writing it.</summary>
    public Location? TryClaimPartial(SyncPath path)
    {
        if (!Claims.TryAdd((_replica, path), this))
            return null;
        _claimed.Add(path);
        return new Location(Directory, PartialName(path));
    }

    /// <summary>Refuses a write that would leave no room for the index.</summary>
    public void ReserveSpace(long bytes)
    {
        const int BlockSize = 4096;
        if ((_allowance -= bytes + BlockSize) >= 0)
            return;
        var volume = VolumeStat.Of(Directory);
        var available = volume.FreeBytes - Math.Min(MaxReserve, volume.TotalBytes / 16) - bytes;
        if (volume.TotalBytes > 0 && available < 0)
            throw new LinuxError(Errno.NoSpace, "write");
        _allowance = volume.TotalBytes > 0 ? Math.Min(available / 4, MaxAllowance) : MaxAllowance;
    }

    public void Dispose()
    {
        foreach (var path in _claimed)
            Claims.TryRemove((_replica, path), out _);
        Directory.Dispose();
    }

    private static bool IsMounted(Descriptor top) =>
        DiskStat.Of(top) is var stat && (stat.IsMountRoot || stat.Device != new Location(top, ".."u8).Stat().Device);
}
