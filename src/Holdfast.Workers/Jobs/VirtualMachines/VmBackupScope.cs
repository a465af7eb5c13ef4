using Holdfast.Protection.Patterns;
using Holdfast.Protection.Volumes;

namespace Holdfast.Workers.Jobs;

/// <summary>What a backup of files covers.</summary>
/// <param name="Host">The host name of its snapshots.</param>
/// <param name="Paths">Its sources, as clean paths.</param>
/// <param name="IsMachine">Whether the sources are volumes, without what is mounted below them.</param>
internal sealed record VmBackupScope(string Host, IReadOnlyList<string> Paths, SourceFilter Filter, bool IsMachine)
{
    public bool IsBelowSource(string file) =>
        Paths.Any(path => PathParts.IsIn(file, path))
        && !(IsMachine && OtherVolumes.Below(Paths).Any(other => PathParts.IsIn(file, other)));

    public bool Includes(string file) =>
        IsBelowSource(file)
        && Paths.Any(path =>
            PathParts.IsIn(file, path)
            && !PathParts
                .SelfAndAncestors(file)
                .Any(part => PathParts.IsIn(part, path) && Filter.Excludes.Match(part).Matches)
        )
        && new FileInfo(file) is { Exists: true, LinkTarget: null };
}
