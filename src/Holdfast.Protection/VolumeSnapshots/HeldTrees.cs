using System.ComponentModel;
using Holdfast.Linux.Mounts;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Native;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Scanning;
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
    private readonly TreeSource _source;
    private readonly Action<string> _tell;

    private HeldTrees(TreeSource source, Action<string> tell) => (_source, _tell) = (source, tell);

    /// <summary>Gets what to back up, each with where it is read.</summary>
    public IReadOnlyList<BackupSource> Sources { get; private set; } = [];

    /// <summary>Gets whether anything is read from a volume snapshot.</summary>
    public bool IsHeld => _snapshots.Count > 0;

    /// <summary>Gets whether all sources show one instant: they are read from one snapshot, or from several taken under one freeze.</summary>
    public bool IsOneInstant => WhyLive is null;

    /// <summary>Gets why the sources do not show one instant, without a full stop; null if they do.</summary>
    public string? WhyLive { get; private set; }

    internal IReadOnlyCollection<ThinPool> ThinPools =>
        [.. _snapshots.Select(snapshot => snapshot.Pool).OfType<ThinPool>().DistinctBy(pool => pool.Name)];

    /// <summary>Gets whether only the freeze failed, so that another attempt may get one instant.</summary>
    public bool FreezeFailed { get; private set; }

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
    /// <param name="methods">What may be used besides btrfs snapshots.</param>
    /// <exception cref="HoldfastException"><c>snapshot.unavailable</c>, or what the tools say, when it must be a snapshot.</exception>
    public static Task<HeldTrees> TakeAsync(
        IReadOnlyList<string> paths, IReadOnlyCollection<string> leftOut, TreeSource source, string job, string run, Action<string> tell, TimeProvider time, CancellationToken cancellationToken, SnapshotMethods? methods = null)
    {
        // An LVM snapshot slows writes and can overflow, so a job that has always read live files must ask for it.
        methods = new(source == TreeSource.Snapshot || methods is { UsesLvm: true }, methods?.Freezer);
        return new HeldTrees(source, tell).FillAsync(paths, leftOut, isolatesLive: false, methods, new(job, run, "tree"), time, cancellationToken);
    }

    /// <summary>Takes whole volumes, by their mount points. Nothing that is or gets mounted below one is read through it.</summary>
    /// <exception cref="HoldfastException"><c>snapshot.unavailable</c>, <c>volume.failed</c>, or what the tools say.</exception>
    public static Task<HeldTrees> TakeVolumesAsync(
        IReadOnlyList<string> mountPoints, TreeSource source, string job, string run, Action<string> tell, TimeProvider time, CancellationToken cancellationToken) =>
        new HeldTrees(source, tell).FillAsync(mountPoints, leftOut: ["/"], isolatesLive: true, new(UsesLvm: true), new(job, run, "tree"), time, cancellationToken);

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

    private async Task<HeldTrees> FillAsync(
        IReadOnlyList<string> paths, IReadOnlyCollection<string> leftOut, bool isolatesLive, SnapshotMethods methods, SnapshotName name, TimeProvider time, CancellationToken cancellationToken)
    {
        try
        {
            Dictionary<string, SnapshotOrigin> origins = new(StringComparer.Ordinal);
            Dictionary<string, (SnapshotOrigin Origin, LvmTree? Logical)> places = new(StringComparer.Ordinal);
            foreach (var path in paths)
            {
                // Another path below this one is read on its own, so this one's snapshot need not cover it.
                string[] elsewhere = [.. leftOut, .. paths.Where(other => DeviceMounts.IsBelow(other, path))];
                if (await FindVolumeAsync(path, elsewhere, methods.UsesLvm, cancellationToken) is not var (volume, logical)) continue;
                origins.TryAdd(volume, new(logical is null ? volume : path, logical, name, time));
                places[path] = (origins[volume], logical);
            }

            var snapshots = await TakeAllAsync(origins.Values, methods.Freezer, time, cancellationToken);
            List<BackupSource> sources = [];
            foreach (var path in paths)
            {
                var readFrom = path;
                if (places.TryGetValue(path, out var place) && snapshots.TryGetValue(place.Origin, out var snapshot))
                {
                    _kinds[path] = snapshot.Kind;
                    readFrom = place.Logical?.PathIn(snapshot) ?? Path.GetFullPath(Path.Combine(snapshot.Path, Path.GetRelativePath(place.Origin.Path, path)));
                }

                sources.Add(new(path) { ReadFrom = isolatesLive && readFrom == path ? Isolate(path) : readFrom });
            }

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

    /// <summary>Returns the subvolume or logical volume whose snapshot would hold all of a path; null if the path is read live.</summary>
    private async Task<(string Volume, LvmTree? Logical)?> FindVolumeAsync(string path, IReadOnlyCollection<string> leftOut, bool usesLvm, CancellationToken cancellationToken)
    {
        if (_source == TreeSource.Live)
        {
            WhyLive = "source is live";
            return null;
        }

        LvmTree? logical = null;
        if (usesLvm && !await TryAsync(path, async () => logical = await LvmTree.FindAsync(path, cancellationToken))) return null;
        if ((logical is null ? await WhyNotAsync(path, leftOut, cancellationToken) : OtherVolumeIn(path, leftOut)) is not { } why) return (logical?.Device ?? BtrfsSnapshots.SubvolumeOf(path)!, logical);
        if (_source == TreeSource.Snapshot) throw new HoldfastException(ErrorKind.Conflict, "snapshot.unavailable", $"A volume snapshot cannot cover all of '{path}': {why}.", "Exclude the other volume, back it up in a separate job, or set source: auto to read live files.");
        ReadLive(path, why);
        return null;
    }

    private async Task<Dictionary<SnapshotOrigin, VolumeSnapshot>> TakeAllAsync(IEnumerable<SnapshotOrigin> found, IDiskFreezer? freezer, TimeProvider time, CancellationToken cancellationToken)
    {
        List<SnapshotOrigin> origins = [];
        foreach (var origin in found)
        {
            if (await TryAsync(origin.Path, () => origin.PrepareAsync(cancellationToken))) origins.Add(origin);
        }

        var frozen = freezer is null ? null : new FrozenSnapshots(freezer, _tell, time);
        // With one live source, a freeze would pause writers for nothing.
        if (WhyLive is null && origins.Count > 1 && await TakeTogetherAsync(origins, frozen, cancellationToken) is { } together) return together;
        Dictionary<SnapshotOrigin, VolumeSnapshot> snapshots = [];
        foreach (var origin in origins) await TryAsync(origin.Path, async () => _snapshots.Add(snapshots[origin] = await (frozen?.TakeAloneAsync(origin, cancellationToken) ?? origin.TakeAsync(cancellationToken))));
        return snapshots;
    }

    private async Task<Dictionary<SnapshotOrigin, VolumeSnapshot>?> TakeTogetherAsync(List<SnapshotOrigin> origins, FrozenSnapshots? frozen, CancellationToken cancellationToken)
    {
        if (frozen is null)
        {
            WhyLive = "its volume snapshots are taken one after another";
            return null;
        }

        try
        {
            if ((WhyLive = frozen.FindObstacle(origins)) is null)
            {
                var snapshots = await frozen.TakeAsync(origins, cancellationToken);
                _snapshots.AddRange(snapshots.Values);
                return snapshots;
            }
        }
        catch (HoldfastException failed) when (IsOfFreeze(failed) || IsOfTool(failed))
        {
            (WhyLive, FreezeFailed) = (failed.Message.TrimEnd('.'), IsOfFreeze(failed));
        }

        _tell($"taking the volume snapshots one after another: {WhyLive}");
        return null;
    }

    /// <summary>Runs a step of a snapshot. Returns false if it failed and the path may be read live instead.</summary>
    private async Task<bool> TryAsync(string path, Func<Task> step)
    {
        try
        {
            await step();
            return true;
        }
        catch (HoldfastException unable) when (_source == TreeSource.Auto && (IsOfTool(unable) || IsOfFreeze(unable)))
        {
            FreezeFailed |= IsOfFreeze(unable);
            ReadLive(path, unable.Message);
            return false;
        }
    }

    private void ReadLive(string path, string why)
    {
        _tell($"reading live files in {path}: {why}");
        WhyLive ??= $"{path}: {why.TrimEnd('.')}";
    }

    private static bool IsOfFreeze(HoldfastException error) => error.Code == "freeze.failed";

    private static bool IsOfTool(HoldfastException error) =>
        error.Code.StartsWith("tool.", StringComparison.Ordinal) || error.Code == ThinPool.FullCode;

    /// <summary>Why a snapshot would lack a part of a tree; null when it would not. What is another volume is an empty folder in it.</summary>
    private static async Task<string?> WhyNotAsync(string path, IReadOnlyCollection<string> leftOut, CancellationToken cancellationToken)
    {
        if (BytePaths.Resolve(path) is not { } real) return "it is missing or inaccessible";
        if (BtrfsSnapshots.SubvolumeOf(path) is not { } subvolume || !IsSameDevice(path, subvolume)) return "its file system does not support snapshots";
        if (OtherVolumeIn(path, leftOut) is { } other) return other;
        var top = BytePaths.Resolve(subvolume) ?? subvolume;
        if (DeviceMounts.MountsBelow(top).FirstOrDefault(mount => PathParts.IsIn(real, mount.Target)) is { } bound)
            return $"{bound.Target} is a bind mount";
        try
        {
            if (await BtrfsSnapshots.FindNestedAsync(top, cancellationToken) is not { } nested)
                return $"there are other subvolumes in {subvolume}";

            // "/" stands for all mounts, but a subvolume needs no mount. A negated pattern may include one again.
            var unread = leftOut.Any(one => one.StartsWith('!')) ? [] : leftOut.Where(one => one is ['/', _, ..]);
            var lacking = nested
                .Where(one => PathParts.IsIn(one, real))
                .Select(one => Path.Join(path, Path.GetRelativePath(real, one)))
                .FirstOrDefault(one => !unread.Any(without => PathParts.IsIn(one, without)));
            return lacking is null ? null : $"it contains other subvolumes, such as {lacking}";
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
    internal static bool IsSameDevice(string one, string other) =>
        (VolumeCalls.Stat(one), VolumeCalls.Stat(other)) is var (here, there) && (here.DeviceMajor, here.DeviceMinor) == (there.DeviceMajor, there.DeviceMinor);
}
