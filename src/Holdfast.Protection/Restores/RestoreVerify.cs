using Holdfast.Linux.Native;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Restores;

/// <summary>Reads restored files back and compares them with the snapshot.</summary>
internal sealed class RestoreVerify(IRestoreSource vault, TargetRoot target, RestoreRequest request, RestoreLog log)
{
    public Task RunAsync(CancellationToken cancellationToken) => Parallel.ForEachAsync(
        FilesAsync(LinuxPath.Of(""), "/", request.Tree, cancellationToken),
        new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount, CancellationToken = cancellationToken },
        (file, token) =>
        {
            if (WrongIn(file.Path, file.Node, token) is { } wrong) log.Report(file.SnapshotPath, FileIssueKind.Unreadable, wrong);
            else log.AddVerified();
            return ValueTask.CompletedTask;
        });

    private async IAsyncEnumerable<(LinuxPath Path, string SnapshotPath, Node Node)> FilesAsync(
        LinuxPath directory, string snapshotPath, BlobId id, [System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken cancellationToken)
    {
        Tree tree;
        try
        {
            tree = await Tree.LoadAsync(vault, id, cancellationToken);
        }
        catch (HoldfastException damaged) when (damaged.Kind is ErrorKind.NotFound or ErrorKind.Conflict && log.Result.Failures > 0)
        {
            yield break; // The restore has reported it.
        }

        foreach (var node in tree.Nodes.Where(node => NodeNames.IsSafe(node.Name)))
        {
            var (path, name) = (directory.Child(node.Name), SnapshotPaths.Join(snapshotPath, node.Name));
            var (isSelected, below) = request.Selection.Select(name);
            if (node is { Type: NodeType.File, Content: not null } && isSelected && log.IsVerifiable(name)) yield return (path, name, node);
            if (node is not { Type: NodeType.Directory, Subtree: { } subtree } || !below) continue;
            await foreach (var file in FilesAsync(path, name, subtree, cancellationToken)) yield return file;
        }
    }

    private string? WrongIn(LinuxPath path, Node node, CancellationToken cancellationToken)
    {
        try
        {
            using var file = target.Open(path, LibC.ReadOnly | LibC.NonBlocking);
            var stat = FileStat.Of(file);
            if (stat.Type != NodeType.File || stat.Size != node.Size) return $"Verification failed: expected a file of {node.Size} bytes.";
            var offset = 0L;
            for (int at = 0, count; at < node.Content!.Count; at += count)
            {
                var id = node.Content[at];
                if (!vault.TryFind(id, out var blob)) return $"Blob {id.ToShortString()} is missing from the vault.";
                count = ContentCheck.CountRun(vault, node.Content, at, blob.ContentLength, cancellationToken);
                var hash = vault.HashOf(id, cancellationToken);
                foreach (var part in ContentCheck.Differences(file, offset, blob, count, hash, cancellationToken))
                    return $"Verification failed: the content differs at byte {part.Offset}.";
                offset += (long)count * blob.ContentLength;
            }

            return null;
        }
        catch (Exception error) when (error is LinuxError or HoldfastException { Kind: ErrorKind.Conflict })
        {
            return error.Message;
        }
    }
}
