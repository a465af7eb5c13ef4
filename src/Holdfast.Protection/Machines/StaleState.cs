using System.Text.Json;
using System.Text.Json.Nodes;
using Holdfast.Linux.Files;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Native;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Machines;

/// <summary>Keeps a restored node from passing off its old copies as current. Nothing is deleted.</summary>
public static class StaleState
{
    /// <summary>Returns where stale data is moved. The name is numbered if an earlier recovery has used it.</summary>
    public static string UnusedAsidePath(string root, string path) =>
        Enumerable
            .Range(1, int.MaxValue)
            .Select(number => RestoredPath.Of(root, $"{path}.before-recovery{(number == 1 ? "" : $".{number}")}"))
            .First(aside => !Path.Exists(aside));

    /// <param name="root">Where the restored root file system is mounted.</param>
    public static async Task RetireAsync(MachineSnapshot machine, string root, CancellationToken cancellationToken)
    {
        // The only store comes back from the same moment as the copies that it describes.
        if (machine.Description.Node is not { HasOnlyStore: false } node)
            return;
        if (node.EtcdDirectory is { } etcd)
            await MoveStoreAsideAsync(root, etcd, cancellationToken);
        await RenameCopiesAsync(machine.Vault, machine.Snapshot.Tree, root, "/", cancellationToken);
    }

    /// <summary>Without its mark, the voter finds its copy stale and rejoins as a learner (ADR 35).</summary>
    private static async Task MoveStoreAsideAsync(string root, string etcd, CancellationToken cancellationToken)
    {
        var directory = RestoredPath.Of(root, etcd);
        if (!Directory.Exists(directory) || Directory.GetFileSystemEntries(directory) is not [_, ..] entries)
            return;

        // The directory itself may be a mount point.
        var aside = UnusedAsidePath(root, etcd);
        Directory.CreateDirectory(aside, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        await Tool.RunAsync("mv", ["--target-directory", aside, "--", .. entries], cancellationToken);
    }

    /// <summary>The store may name a replicated database's copy as having every commit. A restored one is another copy.</summary>
    private static async Task RenameCopiesAsync(
        IBlobSource vault,
        BlobId tree,
        string root,
        string directory,
        CancellationToken token
    )
    {
        foreach (var node in (await Tree.LoadAsync(vault, tree, token)).Nodes)
        {
            if (node.Subtree is { } subtree)
                await RenameCopiesAsync(vault, subtree, root, SnapshotPaths.Join(directory, node.Name), token);
            else if (node is { Type: NodeType.File, Name: MemberFiles.Marker })
                RenameCopy(RestoredPath.Of(root, SnapshotPaths.Join(directory, node.Name)));
        }
    }

    private static void RenameCopy(string file)
    {
        try
        {
            if (JsonNode.Parse(File.ReadAllBytes(file)) is not JsonObject marker || marker["copyId"] is null)
                return;
            marker["copyId"] = Guid.NewGuid().ToString("N");
            File.WriteAllText(file, marker.ToJsonString());
        }
        catch (JsonException)
        {
            // A damaged marker names no copy.
        }
    }
}
