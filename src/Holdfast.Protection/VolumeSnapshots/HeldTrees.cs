using System.ComponentModel;
using Holdfast.Linux.Mounts;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Native;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Volumes;

namespace Holdfast.Protection.VolumeSnapshots;

/// <summary>The trees of a backup as they were at its start, as far as their file systems can hold them. Given up by <see cref="DisposeAsync"/>, or at once when the volume is wanted elsewhere.</summary>
public sealed class HeldTrees : IAsyncDisposable
{
    /// <summary>What is ours beside the data is no part of it.</summary>
    public const string OwnFiles = ".holdfast.*.*.*";

    private readonly List<VolumeSnapshot> _snapshots = [];
    private readonly CancellationTokenSource _lost = new();
    private readonly List<DetachedMount> _liveMounts = [];
    private readonly Dictionary<string, SnapshotKind> _kinds = new(StringComparer.Ordinal);
    private readonly bool _usesLvm;

    private HeldTrees(bool usesLvm) => _usesLvm = usesLvm;

    /// <summary>Gets what to back up, each with where it is read.</summary>
    public IReadOnlyList<BackupSource> Sources { get; private set; } = [];

    /// <summary>Gets whether anything is read from a volume snapshot.</summary>
    public bool IsHeld => _snapshots.Count > 0;

    /// <summary>Gets what fires when the states were given up before their reader was done.</summary>
    public CancellationToken Lost => _lost.Token;

    /// <summary>Takes them, after what a killed attempt left was removed.</summary>
    /// <param name="paths">What is backed up: absolute.</param>
    /// <param name="leftOut">Paths below those that are left out.</param>
    /// <param name="source">What may be read.</param>
    /// <param name="job">The job.</param>
    /// <param name="run">The attempt; of all others what is left is removed.</param>
    /// <param name="tell">Is told why a tree is read as it is.</param>
    /// <param name="time">The clock.</param>
    /// <param name="cancellationToken">Ends it.</param>
    /// <exception cref="HoldfastException"><c>snapshot.unavailable</c>, or what the tools say, when it must be a snapshot.</exception>
    public static async Task<HeldTrees> TakeAsync(
        IReadOnlyList<string> paths, IReadOnlyCollection<string> leftOut, TreeSource source, string job, string run, Action<string> tell, TimeProvider time, CancellationToken cancellationToken)
    {
        // An LVM snapshot slows writes and can overflow, so a job that has always read live files must ask for it.
        var held = new HeldTrees(usesLvm: source == TreeSource.Snapshot);
        Dictionary<string, VolumeSnapshot?> taken = new(StringComparer.Ordinal);
        return await held.FillAsync(paths, path => held.PlaceOfAsync(path, leftOut, source, new(job, run, "tree"), taken, tell, time, cancellationToken));
    }

    /// <summary>Takes whole volumes, by their mount points. Nothing that is or gets mounted below one is read through it.</summary>
    /// <exception cref="HoldfastException"><c>snapshot.unavailable</c>, <c>volume.failed</c>, or what the tools say.</exception>
    public static async Task<HeldTrees> TakeVolumesAsync(
        IReadOnlyList<string> mountPoints, TreeSource source, string job, string run, Action<string> tell, TimeProvider time, CancellationToken cancellationToken)
    {
        var held = new HeldTrees(usesLvm: true);
        Dictionary<string, VolumeSnapshot?> taken = new(StringComparer.Ordinal);
        return await held.FillAsync(mountPoints, async path =>
            await held.PlaceOfAsync(path, leftOut: ["/"], source, new(job, run, "tree"), taken, tell, time, cancellationToken) is var place && place != path ? place : held.Isolate(path));
    }

    /// <summary>How one of the paths is held.</summary>
    public SnapshotKind KindOf(string path) => _kinds.GetValueOrDefault(path, SnapshotKind.None);

    /// <summary>Gives them up now: who reads them sees <see cref="Lost"/>, and nobody waits for it.</summary>
    public async Task DropAsync()
    {
        await _lost.CancelAsync();
        await Task.WhenAll(_snapshots.Select(snapshot => snapshot.DropAsync()));
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _liveMounts.ForEach(mount => mount.Dispose());
        await Task.WhenAll(_snapshots.Select(snapshot => snapshot.DisposeAsync().AsTask()));
        _lost.Dispose();
    }

    private async Task<HeldTrees> FillAsync(IReadOnlyList<string> paths, Func<string, Task<string>> placeOf)
    {
        try
        {
            List<BackupSource> sources = [];
            foreach (var path in paths) sources.Add(new(path) { ReadFrom = await placeOf(path) });
            Sources = sources;
            return this;
        }
        catch
        {
            await DisposeAsync();
            throw;
        }
    }

    private string Isolate(string mountPoint)
    {
        try
        {
            _liveMounts.Add(DetachedMount.Clone(mountPoint));
            return $"{_liveMounts[^1].Path}/.";
        }
        catch (Win32Exception refused)
        {
            throw new HoldfastException(ErrorKind.Unavailable, "volume.failed", $"{refused.Message.TrimEnd('.')}.", "A machine backup needs Linux 5.10 or later, and does not run in a container.", refused);
        }
    }

    private async Task<string> PlaceOfAsync(
        string path, IReadOnlyCollection<string> leftOut, TreeSource source, SnapshotName name, Dictionary<string, VolumeSnapshot?> taken, Action<string> tell, TimeProvider time, CancellationToken cancellationToken)
    {
        if (source == TreeSource.Live) return path;
        var logical = _usesLvm ? await LvmTree.FindAsync(path, cancellationToken) : null;
        if ((logical is null ? await WhyNotAsync(path, leftOut, cancellationToken) : OtherVolumeIn(path, leftOut)) is { } why)
        {
            if (source == TreeSource.Snapshot) throw new HoldfastException(ErrorKind.Conflict, "snapshot.unavailable", $"A volume snapshot cannot cover all of '{path}': {why}.", "Exclude the other volume, back it up in a separate job, or set source: auto to read live files.");
            tell($"reading live files in {path}: {why}");
            return path;
        }

        var volume = logical?.Device ?? BtrfsSnapshots.SubvolumeOf(path)!;
        if (!taken.TryGetValue(volume, out var snapshot)) taken[volume] = snapshot = await TakeAsync(logical is null ? volume : path, logical, source, name, tell, time, cancellationToken);
        if (snapshot is null) return path;
        _kinds[path] = snapshot.Kind;
        return logical?.PathIn(snapshot) ?? Path.GetFullPath(Path.Combine(snapshot.Path, Path.GetRelativePath(volume, path)));
    }

    private async Task<VolumeSnapshot?> TakeAsync(string subvolume, LvmTree? logical, TreeSource source, SnapshotName name, Action<string> tell, TimeProvider time, CancellationToken cancellationToken)
    {
        try
        {
            if (logical is null) await BtrfsSnapshots.ReapAsync(subvolume, name.Job, name.Run, cancellationToken);
            var snapshot = await (logical?.TakeAsync(name, time, cancellationToken) ?? BtrfsSnapshots.TakeAsync(subvolume, name, Timeout.InfiniteTimeSpan, time, cancellationToken));
            _snapshots.Add(snapshot);
            return snapshot;
        }
        catch (HoldfastException unable) when (source == TreeSource.Auto && unable.Code.StartsWith("tool.", StringComparison.Ordinal))
        {
            tell($"reading live files in {subvolume}: {unable.Message}");
            return null;
        }
    }

    /// <summary>Why a snapshot would lack a part of a tree; null when it would not. What is another volume is an empty folder in it.</summary>
    private static async Task<string?> WhyNotAsync(string path, IReadOnlyCollection<string> leftOut, CancellationToken cancellationToken)
    {
        if (BtrfsSnapshots.SubvolumeOf(path) is not { } subvolume || !IsSameDevice(path, subvolume)) return "its file system does not support snapshots";
        if (OtherVolumeIn(path, leftOut) is { } other) return other;
        try
        {
            return await BtrfsSnapshots.HasSubvolumesAsync(subvolume, cancellationToken) ? $"there are other subvolumes in {subvolume}" : null;
        }
        catch (HoldfastException unable)
        {
            return unable.Message.TrimEnd('.');
        }
    }

    private static string? OtherVolumeIn(string path, IReadOnlyCollection<string> leftOut) =>
        DeviceMounts.MountsBelow(path).FirstOrDefault(mount => !leftOut.Any(without => PathParts.IsIn(mount.Target, without))) is { } mounted
            ? $"{mounted.Target} is {(InstantMounts.Is(mounted) ? "a mounted instant restore" : "another volume")}" : null;

    // A subvolume has a device number of its own: what leads to the path may be a link, or a mount, out of it.
    private static bool IsSameDevice(string one, string other) =>
        (VolumeCalls.Stat(one), VolumeCalls.Stat(other)) is var (here, there) && (here.DeviceMajor, here.DeviceMinor) == (there.DeviceMajor, there.DeviceMinor);
}
