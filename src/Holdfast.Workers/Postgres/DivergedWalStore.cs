using System.Collections.Immutable;
using System.Text.Json;
using Holdfast.Cluster.Replication;
using Holdfast.Linux.Files;
using Holdfast.Protection.Databases.Postgres;

namespace Holdfast.Workers.Postgres;

/// <summary>Keeps the WAL that a rewind or a new clone would destroy, beside the data directory. Nothing deletes it.</summary>
internal static class DivergedWalStore
{
    private const string Prefix = "diverged-";
    private const string Description = "diverged.json";

    /// <summary>The complete directories, newest first.</summary>
    public static ImmutableArray<DivergedWal> List(string side) =>
        [
            .. MemberStorage
                .Entries(side)
                .Where(path => Path.GetFileName(path).StartsWith(Prefix, StringComparison.Ordinal))
                .Select(Read)
                .OfType<DivergedWal>()
                .OrderByDescending(wal => wal.At),
        ];

    /// <summary>How many segments after the fork have been recycled. Their commits exist only in the data files.</summary>
    public static long CountRecycled(MemberStorage directory, LocalWal wal, WalPosition fork)
    {
        var bytes = wal.Control.SegmentBytes;
        var (first, last) = (fork.Lsn / bytes, wal.End / bytes);
        var present = Sources(directory, wal, fork)
            .Select(path => SegmentOf(path, bytes))
            .OfType<WalSegment>()
            .Select(segment => (long)segment.Number)
            .Where(number => number < last);
        return Math.Max(0, last - first - present.Distinct().Count());
    }

    /// <summary>Copies the segments from the fork on. Repeating it for the same copy overwrites the same files.</summary>
    public static void Keep(MemberStorage directory, LocalWal wal, WalPosition fork, DateTimeOffset now)
    {
        var target = Path.Combine(
            directory.Side,
            $"{Prefix}{fork.Timeline}-{fork.Lsn:X}-{directory.Marker!.CopyId![..8]}"
        );
        Directory.CreateDirectory(target, MemberStorage.PrivateDirectory);
        foreach (var path in Sources(directory, wal, fork))
        {
            using var input = File.OpenRead(path);
            using var output = File.Create(Path.Combine(target, Path.GetFileName(path)));
            input.CopyTo(output);
            output.Flush(flushToDisk: true);
        }

        DurableFolder.Sync(target);
        var kept = new DivergedWal(fork, Math.Max(0, wal.End - fork.Lsn), target, now);
        var json = JsonSerializer.SerializeToUtf8Bytes(kept, MarkerJson.Default.DivergedWal);
        DurableFile.Write(Path.Combine(target, Description), json, MemberStorage.PrivateFile);
        DurableFolder.Sync(directory.Side);
        directory.Notes.Add(
            $"{kept.Bytes} bytes of WAL after {fork} are not in the primary's history. They were saved in '{target}'."
        );
        if (CountRecycled(directory, wal, fork) is > 0 and var lost)
            directory.Notes.Add($"{lost} of those segments had been recycled already and could not be saved.");
    }

    // Administrators work in these directories, and nothing that they do there may keep the member from starting.
    private static DivergedWal? Read(string directory)
    {
        try
        {
            var json = File.ReadAllBytes(Path.Combine(directory, Description));
            return JsonSerializer.Deserialize(json, MarkerJson.Default.DivergedWal) is { } wal
                ? wal with
                {
                    Path = directory,
                }
                : null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or JsonException)
        {
            return null;
        }
    }

    private static WalSegment? SegmentOf(string path, long segmentBytes) =>
        WalSegment.TryParse(Path.GetFileName(path).Replace(".partial", ""), segmentBytes);

    private static IEnumerable<string> Sources(MemberStorage directory, LocalWal wal, WalPosition fork)
    {
        var bytes = wal.Control.SegmentBytes;
        var (first, last) = ((ulong)(fork.Lsn / bytes), (ulong)(wal.End / bytes));
        return MemberStorage
            .Entries(directory.Wal)
            .Concat(MemberStorage.Entries(directory.PathOf(MemberFiles.Spool)))
            .Where(IsWanted)
            .DistinctBy(Path.GetFileName);

        bool IsWanted(string path) =>
            WalFiles.HistoryOf(Path.GetFileName(path)) is not null
            || (
                SegmentOf(path, bytes) is { } segment
                && segment.Timeline >= fork.Timeline
                && segment.Number >= first
                && segment.Number <= last
            );
    }
}
