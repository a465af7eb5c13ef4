using Holdfast.Protection.Backups;
using Holdfast.Protection.Machines;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Scanning;
using Holdfast.Protection.Volumes;
using Holdfast.Protection.VolumeSnapshots;

namespace Holdfast.Protection.FileBackups;

/// <summary>The sources of a file backup, with the volume snapshots that they are read from.</summary>
/// <param name="Paths">The paths that the snapshot records.</param>
public sealed record HeldSources(IReadOnlyList<string> Paths, IReadOnlyList<BackupSource> Sources, SourceFilter Filter)
    : IAsyncDisposable
{
    /// <summary>Gets the volume snapshots; null if the request asked for none.</summary>
    public HeldTrees? Trees { get; private init; }

    public HeldMachine? Machine { get; private init; }

    public ValueTask DisposeAsync() => Machine?.DisposeAsync() ?? Trees?.DisposeAsync() ?? default;

    internal static async Task<HeldSources> TakeAsync(
        FileBackupRequest request,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var filter = request.Trees.Filter;
        if (request.Stream is not null)
            return new(["/" + request.StreamName.TrimStart('/')], [], filter);
        if (request.Machine is { } options)
        {
            var machine = await HeldMachine.TakeAsync(options, filter, time, cancellationToken);
            string[] volumes = [.. machine.Sources.Select(source => source.Path).Order(StringComparer.Ordinal)];
            PatternList excludes = new([.. machine.Excludes, .. filter.Excludes.Texts, .. machine.SecretExcludes]);
            filter = filter with { Excludes = excludes };
            return new(volumes, machine.Sources, filter) { Machine = machine, Trees = machine.Trees };
        }

        var sources = request.Trees.Sources.Select(source => source.FollowTrailingSlash()).ToList();
        HeldSources live = new(
            request.Paths ?? [.. sources.Select(one => BytePaths.Absolute(one.Path))],
            sources,
            filter
        );
        return request.VolumeSnapshots is { } wanted ? await live.SnapshotAsync(wanted, time, cancellationToken) : live;
    }

    /// <summary>Names a file by its path on the machine, not by the volume snapshot that it is read from.</summary>
    internal static string OwnPathOf(string path, IEnumerable<BackupSource> sources) =>
        sources.FirstOrDefault(source =>
            source.ReadFrom != source.Path
            && $"{path}/".StartsWith($"{source.ReadFrom.TrimEnd('/')}/", StringComparison.Ordinal)
        )
            is { } found
            ? Path.Join(found.Path, path[found.ReadFrom.TrimEnd('/').Length..].TrimStart('/'))
            : path;

    private async Task<HeldSources> SnapshotAsync(
        VolumeSnapshotOptions options,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var others = options.ExcludesOtherVolumes ? OtherVolumes.Below([.. Paths.Select(PathParts.Clean)]) : [];
        var trees = await HeldTrees.TakeAsync(
            [.. Sources.Select(source => BytePaths.Absolute(source.ReadFrom))],
            [.. Filter.Excludes.Texts, .. others],
            options.Source,
            options.Owner,
            options.Run,
            options.Log,
            time,
            cancellationToken,
            options.Methods
        );
        var filter = Filter.Excluding([.. others.Select(OtherVolumes.PatternOfContent)]);
        return this with
        {
            Trees = trees,
            Sources = [.. Sources.Zip(trees.Sources, (one, held) => trees.WithInstant(held) with { Path = one.Path })],
            Filter = trees.IsHeld ? filter.Excluding([HeldTrees.OwnFiles]) : filter,
        };
    }
}
