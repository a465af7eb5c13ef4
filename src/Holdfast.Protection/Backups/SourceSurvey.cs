using System.Globalization;
using Holdfast.Linux.Native;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Backups;

/// <summary>How much a first backup would read, and which of its patterns have no effect.</summary>
/// <param name="Bytes">Without holes and further hard links, which take no space in a vault.</param>
/// <param name="IsComplete">False if it was stopped or met an error. The figures are then lower bounds.</param>
/// <param name="Unmatched">The patterns that no visited path matched.</param>
public sealed record SourceSurvey(long Files, long Bytes, bool IsComplete, IReadOnlyList<string> Unmatched)
{
    private const int SectorBytes = 512;

    /// <summary>Gets the first directory that this account cannot list, in printable form.</summary>
    public string? Denied { get; private init; }

    /// <summary>Walks directory trees until it is done or stopped.</summary>
    /// <param name="watched">The patterns to report on.</param>
    public static SourceSurvey OfTrees(
        IEnumerable<string> paths,
        SourceFilter filter,
        IEnumerable<(string Text, bool IgnoresCase)> watched,
        CancellationToken stop
    )
    {
        var (files, bytes) = (0L, 0L);
        HashSet<(ulong, ulong)> linked = [];
        var unmatched = watched
            .GroupBy(one => one.Text, one => new PatternList([WithoutSign(one.Text)], one.IgnoresCase))
            .ToList();
        var walk = new SourceWalk(filter, Count, stop)
        {
            OnPath = path => unmatched.RemoveAll(pattern => pattern.Any(list => list.Match(path).Matches)),
        };
        foreach (var path in paths)
            walk.Run(new BackupSource(path).FollowTrailingSlash());
        var isComplete = !walk.HasErrors && !stop.IsCancellationRequested;
        return new(files, bytes, isComplete, unmatched.ConvertAll(pattern => pattern.Key))
        {
            Denied = walk.Denied is { } denied ? ByteText.ToPrintable(denied) : null,
        };

        void Count(FileStat file)
        {
            files++;
            if (file.Links == 1 || linked.Add((file.Device, file.Inode)))
                bytes += DataIn(file);
        }

        static string WithoutSign(string pattern) => pattern.StartsWith('!') ? pattern[1..] : pattern;
    }

    /// <summary>Measures an image file or a block device, without opening it.</summary>
    public static SourceSurvey OfImage(string path)
    {
        try
        {
            var stat = FileStat.Of(LinuxPath.Of(path), follow: true);
            if (stat.Type != NodeType.BlockDevice)
                return new(1, DataIn(stat), stat.Type == NodeType.File, []);
            if (LibC.statx(LibC.AtCurrentDirectory, path, 0, LibC.BasicStats, out var device) != 0)
                throw LinuxError.Last("stat");
            var number = $"{device.DeviceNumberMajor}:{device.DeviceNumberMinor}";
            var sectors = File.ReadAllText($"/sys/dev/block/{number}/size");
            return new(1, long.Parse(sectors, CultureInfo.InvariantCulture) * SectorBytes, IsComplete: true, []);
        }
        catch (Exception error) when (error is LinuxError or IOException)
        {
            return new(0, 0, IsComplete: false, []);
        }
    }

    private static long DataIn(FileStat file) =>
        file.Type == NodeType.File ? (long)(file.IsSparse ? file.Blocks * SectorBytes : file.Size) : 0;
}
