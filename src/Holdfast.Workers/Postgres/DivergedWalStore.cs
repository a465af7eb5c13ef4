using System.Collections.Immutable;
using System.Text.Json;
using System.Text.RegularExpressions;
using Holdfast.Cluster.Replication;
using Holdfast.Linux.Files;
using Holdfast.Protection.Databases.Postgres;

namespace Holdfast.Workers.Postgres;

/// <summary>Keeps the WAL that a rewind or a new clone would destroy, beside the data directory.</summary>
internal static partial class DivergedWalStore
{
    private const string Prefix = "diverged-";
    private const string Description = "diverged.json";
    private static readonly TimeSpan ExpiryLimit = TimeSpan.FromSeconds(1);

    /// <summary>The complete directories, newest first.</summary>
    public static ImmutableArray<DivergedWal> List(string side) =>
        [
            .. MemberStorage
                .Entries(side)
                .Where(path => Path.GetFileName(path).StartsWith(Prefix, StringComparison.Ordinal))
                .Select(path => Read(path) is { } wal ? wal with { Path = path } : null)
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

    /// <summary>Deletes WAL that was saved before a time. It stops after a second, because the member waits for it.</summary>
    public static void Expire(MemberStorage directory, DateTimeOffset before, TimeProvider time)
    {
        var began = time.GetTimestamp();
        foreach (var wal in List(directory.Side).Where(wal => wal.At < before && IsOriginal(wal.Path)))
        {
            directory.Notes.Add(Delete(wal));
            if (time.GetElapsedTime(began) > ExpiryLimit)
                return;
        }
    }

    // A copy, a new name or a link is an administrator's way to keep it.
    private static bool IsOriginal(string directory) =>
        new FileInfo(directory).LinkTarget is null
        && Path.GetFileName(Read(directory)?.Path) == Path.GetFileName(directory);

    /// <summary>Keeps the files that an administrator added, and returns a sentence for the event log.</summary>
    private static string Delete(DivergedWal wal)
    {
        var subject = $"The diverged WAL of {wal.At:u} in '{wal.Path}'";
        try
        {
            foreach (var file in Directory.GetFiles(wal.Path).Where(path => WalName().IsMatch(Path.GetFileName(path))))
                File.Delete(file);
            File.Delete(Path.Combine(wal.Path, Description)); // Last, so that an interrupted deletion is repeated.
            if (Directory.EnumerateFileSystemEntries(wal.Path).Any())
                return $"{subject} was deleted by diverged-wal-retention. The other files there were kept.";
            Directory.Delete(wal.Path);
            return $"{subject} was deleted by diverged-wal-retention.";
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return $"{subject} has expired, but could not be deleted completely: {failure.Message}";
        }
    }

    [GeneratedRegex(@"^([0-9A-F]{24}(\.partial)?|[0-9A-F]{8}\.history)\z")]
    private static partial Regex WalName();

    // Administrators work in these directories, and nothing that they do there may keep the member from starting.
    private static DivergedWal? Read(string directory)
    {
        try
        {
            var json = File.ReadAllBytes(Path.Combine(directory, Description));
            return JsonSerializer.Deserialize(json, MarkerJson.Default.DivergedWal);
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
