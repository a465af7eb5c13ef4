namespace Holdfast.Agent.Resources.MountPoints;

/// <summary>A mount point that is not as it should be.</summary>
/// <param name="Names">Up to <see cref="MountPointLocks.MostNames"/> of the entries in its directory.</param>
/// <param name="Error">What failed, as the end of a sentence about the mount point; null if it has files.</param>
internal sealed record MountPointFinding(string Path, IReadOnlyList<string> Names, string? Error);
