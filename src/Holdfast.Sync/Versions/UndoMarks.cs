using System.Globalization;
using System.Text;
using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Scanning;

namespace Holdfast.Sync.Versions;

/// <summary>The run that last changed a tree.</summary>
/// <param name="BurstStart">For a watch, when its last burst of changes began.</param>
internal sealed record LastRun(string Run, DateTimeOffset? BurstStart);

/// <summary>The small text files that tell an undo which run came last, and which versions are restored or removed.</summary>
internal static class UndoMarks
{
    private const string LastRunName = "last-run";
    private const string RestoredSuffix = ".restored";
    private const string RemovedSuffix = ".removed";

    public static LastRun? ReadLastRun(TreeRoot root) =>
        Read(root.Directory, $"{OwnDirectory.Top}/{LastRunName}")?.Split(' ') switch
        {
            [var run] => new(run, null),
            [var run, var text] when ParseTime(text) is { } start => new(run, start),
            _ => null,
        };

    public static void RemoveLastRun(TreeRoot root)
    {
        using var top = OwnDirectory.TryOpen(root.Directory, OwnDirectory.Top);
        if (top is not null)
            new Location(top, LastRunName).Unlink();
    }

    public static void WriteLastRun(TreeRoot root, LastRun mark)
    {
        using var top = new Location(root.Directory, OwnDirectory.Top).OpenDirectory();
        using var file = Create(new(top, LastRunName));
        var text = mark.BurstStart is { } start ? $"{mark.Run} {FormatTime(start)}" : mark.Run;
        file.Write(Encoding.ASCII.GetBytes(text), 0);
        FileSync.Flush(file);
        FileSync.Flush(top);
    }

    public static DateTimeOffset? ReadRestored(Descriptor bucket, VersionSlot slot) =>
        ParseTime(Read(bucket, slot.FileName + RestoredSuffix));

    public static void WriteRestored(Descriptor bucket, VersionSlot slot, DateTimeOffset time)
    {
        using var file = Create(new(bucket, slot.FileName + RestoredSuffix));
        file.Write(Encoding.ASCII.GetBytes(FormatTime(time)), 0);
    }

    public static bool WasRemoved(Descriptor bucket, VersionSlot slot) =>
        new Location(bucket, slot.FileName + RemovedSuffix).TryStat() is not null;

    /// <summary>Deletes a version before its time. Its mark is empty, so it also fits on a full disk.</summary>
    public static void Remove(Descriptor bucket, VersionSlot slot)
    {
        new Location(bucket, slot.FileName).Unlink();
        Create(new(bucket, slot.FileName + RemovedSuffix)).Dispose();
    }

    private static string FormatTime(DateTimeOffset time) => time.ToString("O", CultureInfo.InvariantCulture);

    private static DateTimeOffset? ParseTime(string? text) =>
        DateTimeOffset.TryParseExact(text, "O", CultureInfo.InvariantCulture, DateTimeStyles.None, out var time)
            ? time
            : null;

    private static string? Read(Descriptor directory, string path)
    {
        using var file = OwnDirectory.TryOpen(directory, path, LibC.NonBlocking);
        Span<byte> buffer = stackalloc byte[64];
        return file is null ? null : Encoding.ASCII.GetString(buffer[..file.Read(buffer, 0)]);
    }

    private static Descriptor Create(Location mark) =>
        mark.Open(LibC.WriteOnly | LibC.Create | LibC.Exclusive, OwnDirectory.FileMode);
}
