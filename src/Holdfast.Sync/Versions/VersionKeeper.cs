using System.Globalization;
using System.Security.Cryptography;
using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Model;
using Holdfast.Sync.Scanning;

namespace Holdfast.Sync.Versions;

/// <summary>
/// Hands out places for displaced files. It fills buckets of its own, a new one at least every hour, so that processes
/// that share a tree need no lock.
/// </summary>
/// <param name="run">From <see cref="NewRun"/>. The versions of one run can be restored together.</param>
internal sealed class VersionKeeper(TreeRoot root, int days, TimeProvider time, string run)
{
    private const int MaxRecords = 16384;
    private const long MaxManifestLength = 32 << 20;
    private const long BytesBetweenChecks = 16 << 20;

    private readonly Dictionary<SyncPath, DateTimeOffset> _growing = [];
    private string? _bucket;
    private int _records;
    private long _length;
    private long _unchecked;

    public static string NewRun() => RandomNumberGenerator.GetHexString(VersionSlot.RunLength, lowercase: true);

    /// <summary>Whether a version of the path was kept within the last hour because a longer file replaced it.</summary>
    public bool IsGrowing(SyncPath path) =>
        _growing.TryGetValue(path, out var keptAt) && time.GetUtcNow() - keptAt < TimeSpan.FromHours(1);

    /// <summary>Makes this the tree's last run. Call it before each change, because syncs may share a tree.</summary>
    /// <param name="burstStart">When the current burst of a watch began.</param>
    /// <exception cref="LinuxError">An earlier run's mark cannot be removed, so an undo would pick that run.</exception>
    public void MarkRun(DateTimeOffset? burstStart)
    {
        var mark = new LastRun(run, burstStart);
        if (IsMarked(mark))
            return;
        UndoMarks.RemoveLastRun(root);
        try
        {
            UndoMarks.WriteLastRun(root, mark);
        }
        catch (LinuxError)
        {
            // A full disk must not stop deletions. Without the mark, an undo of the last run is refused.
        }
    }

    /// <summary>Durably records where the files come from, before any of them is moved.</summary>
    public List<VersionSlot> Reserve(List<VersionRecord> records)
    {
        if (records.Count == 0)
            return [];
        var now = time.GetUtcNow();
        var prefix = string.Create(
            CultureInfo.InvariantCulture,
            $"{now.ToString(VersionStore.HourFormat, CultureInfo.InvariantCulture)}-{days}d-"
        );
        var bucket = _bucket;
        if (
            bucket?.StartsWith(prefix, StringComparison.Ordinal) != true
            || _records >= MaxRecords
            || _length >= MaxManifestLength
            || !IsIntact(bucket)
        )
            (bucket, _records, _length) = (prefix + run + RandomNumberGenerator.GetHexString(8, lowercase: true), 0, 0);

        // After a failed write, nothing more is appended to this manifest.
        _bucket = null;
        using var directory = OpenBucket(SyncPath.Root, bucket);
        using var manifest = new Location(directory, VersionManifest.FileName).Open(
            LibC.WriteOnly | (_length == 0 ? LibC.Create | LibC.Exclusive : 0),
            OwnDirectory.FileMode
        );
        var bytes = VersionManifest.Encode(records, now, _records);
        manifest.Write(bytes, _length);
        FileSync.Flush(manifest);
        if (_length == 0)
            FileSync.Flush(directory);

        List<VersionSlot> slots =
        [
            .. Enumerable.Range(_records, records.Count).Select(number => new VersionSlot(bucket, number)),
        ];
        (_bucket, _records, _length) = (bucket, _records + records.Count, _length + bytes.Length);
        return slots;
    }

    public Descriptor OpenBucket(SyncPath volume, string bucket)
    {
        using var top = root.OpenDirectory(volume, toRead: true);
        return OwnDirectory.Ensure(top, OwnDirectory.Top, VersionStore.Name, bucket);
    }

    /// <summary>Counts a file that was kept, and warns if kept versions threaten to fill the disk.</summary>
    public SyncProblem? Account(SyncEntry kept, SyncEntry replacement, Descriptor bucket)
    {
        if (_growing.Count >= MaxRecords)
            _growing.Clear();
        if (replacement.Size > kept.Size)
            _growing[kept.Path] = time.GetUtcNow();
        if ((_unchecked += kept.Size) < BytesBetweenChecks)
            return null;
        _unchecked = 0;
        return VolumeStat.Of(bucket) is var volume && volume.FreeBytes < volume.TotalBytes / 10
            ? SyncProblems.VersionsGrow
            : null;
    }

    private bool IsMarked(LastRun mark)
    {
        try
        {
            return UndoMarks.ReadLastRun(root) == mark;
        }
        catch (LinuxError)
        {
            return false;
        }
    }

    // An administrator may delete buckets to free space.
    private bool IsIntact(string bucket)
    {
        using var manifest = OwnDirectory.TryOpen(
            root.Directory,
            $"{VersionStore.PathOf(SyncPath.Root)}/{bucket}/{VersionManifest.FileName}",
            LibC.PathOnly
        );
        return manifest is not null && DiskStat.Of(manifest).Identity.Size == _length;
    }
}
