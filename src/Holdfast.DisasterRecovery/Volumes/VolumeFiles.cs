using Holdfast.Protection.Backups;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Reporting;
using Holdfast.Protection.Restores;
using Holdfast.Protection.Volumes;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Volumes;

/// <summary>Restores the files of one disk from a snapshot into its new file system.</summary>
/// <param name="path">The disk's mount point in the snapshot.</param>
internal sealed class VolumeFiles(VaultRepository vault, Snapshot snapshot, string path, TimeProvider time)
{
    private readonly TreeRestore _restore = new(vault, time);

    /// <summary>Gets the mount points of the role's disks, by volume ID. A nested one's files are left out.</summary>
    public IReadOnlyDictionary<string, string>? RoleDisks { get; init; }

    public bool OwnershipByName { get; init; }

    public BackupProgress Progress => _restore.Meter.Read();

    /// <summary>Restores the directory as an entry of its parent, so that it gets its owner and mode too.</summary>
    /// <param name="parent">Where the file system is mounted under the last name of the path.</param>
    /// <exception cref="HoldfastException">Code <c>restore.incomplete</c>.</exception>
    public async Task RestoreAsync(string parent, CancellationToken cancellationToken)
    {
        FileIssue? first = null;
        var root = $"/{Path.GetFileName(path)}";
        var otherDisks = SnapshotContent
            .NestedIn(snapshot, path, RoleDisks)
            .Select(nested => $"!{OtherVolumes.PatternOfContent(root + nested[path.Length..])}");
        var request = new RestoreRequest
        {
            Tree = await TreeRestore.FindAsync(vault, snapshot.Tree, PathParts.Parent(path), cancellationToken),
            Target = parent,
            Selection = new() { Includes = new([OtherVolumes.PatternOf(root), .. otherDisks]) },
            Accounts = OwnershipByName ? new(snapshot.Facts) : null,
            Verify = true,
            OnIssue = issue => first ??= issue,
        };
        var result = await _restore.RunAsync(request, cancellationToken);
        if (result.Failures > 0 || !result.MatchedAny)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "restore.incomplete",
                NameText.ForPeople(
                    $"The restore had {Plural.Of(result.Failures, "error")}. "
                        + $"First: {first?.Path ?? path}: {first?.Message ?? "not found"}"
                )
            );
    }
}
