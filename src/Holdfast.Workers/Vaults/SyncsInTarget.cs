using Holdfast.Protection.Patterns;
using Holdfast.Protection.Reporting;
using Holdfast.Protection.Restores;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Endpoints;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Workers.Vaults;

/// <summary>The synced folders that a restore writes to. Their syncs pass the restored files on.</summary>
/// <param name="StateInUse">The state directories that running syncs use, as paths in the restored tree.</param>
internal sealed record SyncsInTarget(IReadOnlyList<string> Warnings, IReadOnlySet<string> StateInUse)
{
    // The search must not double the time of a restore in place. Synced folders are near the top.
    private const int MaxDirectories = 1000;

    public static async Task<SyncsInTarget> FindAsync(
        IBlobSource source,
        RestoreRequest request,
        CancellationToken cancellationToken
    )
    {
        var (warnings, stateInUse) = (new List<string>(), new HashSet<string>());
        var target = BytePaths.Resolve(request.Target) ?? BytePaths.Absolute(request.Target);
        foreach (var ancestor in PathParts.SelfAndAncestors(target).Where(path => path != target))
        {
            if (SyncedFolder.Find(ancestor) is { } folder)
                warnings.Add(Describe(ancestor, folder));
        }

        var directories = new Queue<(string Path, BlobId Tree)>([("", request.Tree)]);
        for (var count = 0; count < MaxDirectories && directories.TryDequeue(out var next); count++)
        {
            var onDisk = PathParts.Clean(target + next.Path);
            if (!BytePaths.IsDirectory(onDisk))
                continue;
            if (SyncedFolder.Find(onDisk) is { } folder)
            {
                var note = $" Its {SyncedFolder.StateName} directory is in use, and is not restored.";
                warnings.Add(Describe(onDisk, folder) + (folder.IsInUse ? note : ""));
                if (folder.IsInUse)
                    stateInUse.Add($"{next.Path}/{SyncedFolder.StateName}");
            }

            foreach (var node in await ListAsync(source, next.Tree, cancellationToken))
            {
                if (node is not { Type: NodeType.Directory, Subtree: { } subtree } || !IsSearched(node.Name))
                    continue;
                var path = $"{next.Path}/{node.Name}";
                if (directories.Count < MaxDirectories && request.Selection.Reaches(path))
                    directories.Enqueue((path, subtree));
            }
        }

        return new(warnings, stateInUse);
    }

    private static bool IsSearched(string name) =>
        name is not ("" or "." or ".." or SyncedFolder.StateName) && name.AsSpan().IndexOfAny('/', '\0') < 0;

    private static async Task<IEnumerable<Node>> ListAsync(IBlobSource source, BlobId tree, CancellationToken token)
    {
        try
        {
            return (await Tree.LoadAsync(source, tree, token)).Nodes;
        }
        catch (HoldfastException damaged) when (damaged.Kind is ErrorKind.NotFound or ErrorKind.Conflict)
        {
            return []; // The restore reports the damage.
        }
    }

    private static string Describe(string directory, SyncedFolder folder)
    {
        var sync = folder.Names.Count > 0 ? $"sync {string.Join(", ", folder.Names)}" : "a 'holdfast sync run' command";
        return NameText.ForPeople(
            $"{directory} is a folder of {sync}. The sync may send the restored files to its other folders, or "
                + "overwrite them. Its brake holds the changes if many files return to earlier versions."
        );
    }
}
