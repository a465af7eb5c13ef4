using Holdfast.Protection.Restores;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases;

/// <summary>Reads files of a snapshot: one by its path, or a whole folder of a database onto the disk.</summary>
/// <remarks>Everything that is laid down belongs to one owner: a database server wants its files to be its own.</remarks>
internal sealed class StoredFiles(
    IBlobSource source, DatabaseRestoreMeter? meter = null, IDeferredFiles? deferred = null)
{
    private const int FilesAtOnce = 512;
    private const int BlobsInBatch = 16;
    private const int BatchesAhead = 3;

    /// <summary>The node at a path such as <c>data/PG_VERSION</c>, or null.</summary>
    public async Task<Node?> FindAsync(BlobId root, string path, CancellationToken cancellationToken)
    {
        Node? node = null;
        BlobId? at = root;
        foreach (var name in path.Split('/'))
        {
            if (at is not { } tree) return null;
            node = (await Tree.LoadAsync(source, tree, cancellationToken)).Find(name);
            at = node?.Subtree;
            if (node is null) return null;
        }

        return node;
    }

    /// <summary>The directory at a path, or null.</summary>
    public async Task<Tree?> ListAsync(BlobId root, string path, CancellationToken cancellationToken) =>
        (await FindAsync(root, path, cancellationToken))?.Subtree is { } tree
            ? await Tree.LoadAsync(source, tree, cancellationToken)
            : null;

    /// <summary>Compares content. Snapshots copied from another vault may be chunked differently.</summary>
    public async Task<bool> AreSameLogAsync(ILogRules rules, Node one, Node other, CancellationToken token) =>
        (one.Content ?? []).SequenceEqual(other.Content ?? [])
        || rules.AreEquivalent(one.Name, await ReadAsync(one, token), await ReadAsync(other, token));

    /// <summary>A file's content, for small ones.</summary>
    public async Task<byte[]> ReadAsync(Node file, CancellationToken cancellationToken)
    {
        using var content = new MemoryStream();
        await CopyAsync(file, content, cancellationToken);
        return content.ToArray();
    }

    /// <summary>Writes a file's content to a stream. It reads ahead, with one request for adjacent blobs.</summary>
    public async Task CopyAsync(Node file, Stream target, CancellationToken cancellationToken)
    {
        var batches = (file.Content ?? []).Chunk(BlobsInBatch);
        await foreach (var (ids, batch) in ReadAhead.SelectAsync(batches, BatchesAhead, LoadAsync, cancellationToken))
        {
            foreach (var id in ids)
            {
                await target.WriteAsync(batch[id], cancellationToken);
                meter?.Add(batch[id].Length);
            }

            batch.Dispose();
        }

        async Task<(BlobId[], BlobBatch)> LoadAsync(BlobId[] ids, CancellationToken token) =>
            (ids, await BlobBatch.LoadAsync(source, ids, token));
    }

    /// <summary>Lays down a folder; what it leads into is made if it is not there.</summary>
    /// <param name="tree">The folder's tree.</param>
    /// <param name="folder">Where to.</param>
    /// <param name="owner">Whose it becomes.</param>
    /// <param name="isWanted">Chooses by path in the folder; null for everything.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public async Task LayDownAsync(BlobId tree, string folder, FileOwner owner, Func<string, bool>? isWanted, CancellationToken cancellationToken)
    {
        List<(Node Node, string Path)> files = [];
        await LayOutAsync(tree, folder, "", files, owner, isWanted, cancellationToken);
        if (deferred is not null)
        {
            foreach (var (node, path) in files)
            {
                cancellationToken.ThrowIfCancellationRequested();
                LayDownEmpty(node, path, owner, deferred);
            }

            return;
        }

        await LayDownAsync([.. files], owner, cancellationToken);
    }

    /// <summary>Lays down a file. It must not be there.</summary>
    public Task LayDownAsync(Node node, string path, FileOwner owner, CancellationToken cancellationToken) =>
        LayDownAsync([(node, path)], owner, cancellationToken);

    /// <summary>Writes several files together, with few requests. None of them may exist.</summary>
    public async Task LayDownAsync((Node Node, string Path)[] files, FileOwner owner, CancellationToken token)
    {
        foreach (var batch in files.Chunk(FilesAtOnce))
        {
            token.ThrowIfCancellationRequested();
            using var writer = new PackedFileWriter(source, meter);
            foreach (var (node, path) in batch) await writer.AddAsync(node, path, token);
            await writer.FillAsync(token);
            foreach (var (_, path) in batch) owner.Take(path);
        }
    }

    /// <summary>Makes a folder that only its owner enters.</summary>
    public static void MakeFolder(string path, FileOwner owner, UnixFileMode mode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute)
    {
        Directory.CreateDirectory(path, mode);
        File.SetUnixFileMode(path, mode); // It may have been there, or the umask may have taken a bit.
        owner.Take(path);
    }

    /// <summary>Makes a folder within what was laid down. A backup may have a link of that name, and everything below would be written where it leads.</summary>
    /// <exception cref="HoldfastException"><c>database.backup-damaged</c>.</exception>
    public static void MakeFolderWithin(string path, FileOwner owner, UnixFileMode mode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute)
    {
        if (new FileInfo(path).LinkTarget is { } elsewhere) throw new HoldfastException(ErrorKind.Conflict, "database.backup-damaged", $"The backup has a symlink to '{elsewhere}' in place of the directory '{path}'.", "Choose another base with --base.");
        MakeFolder(path, owner, mode);
    }

    private static void LayDownEmpty(Node node, string path, FileOwner owner, IDeferredFiles deferred)
    {
        var mode = (UnixFileMode)NodeMode.ToLinux(node.Mode);
        new FileStream(path, new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = mode, BufferSize = 0 }).Dispose();
        owner.Take(path);
        if (node.Size > 0) deferred.Defer(path, node);
    }

    private async Task LayOutAsync(BlobId tree, string folder, string within, List<(Node Node, string Path)> files, FileOwner owner, Func<string, bool>? isWanted, CancellationToken cancellationToken)
    {
        HashSet<string> names = new(StringComparer.Ordinal);
        foreach (var node in (await Tree.LoadAsync(source, tree, cancellationToken)).Nodes)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var relative = within.Length == 0 ? node.Name : within + "/" + node.Name;
            if (isWanted?.Invoke(relative) == false) continue;
            // A tree from elsewhere may hold any name: one that leads out of the folder, or the same one for a link and for what would be written through it.
            if (!NodeNames.IsSafe(node.Name) || !names.Add(node.Name))
            {
                throw new HoldfastException(ErrorKind.Conflict, "tree.damaged", $"The tree {tree} has an invalid or duplicate name: '{ByteText.ToPrintable(node.Name)}'.", "Find out who wrote this snapshot, and choose another base with --base.");
            }

            var path = Path.Combine(folder, node.Name);
            switch (node.Type)
            {
                case NodeType.Directory when node.Subtree is { } subtree:
                    MakeFolderWithin(path, owner, (UnixFileMode)NodeMode.ToLinux(node.Mode));
                    await LayOutAsync(subtree, path, relative, files, owner, isWanted, cancellationToken);
                    break;
                case NodeType.SymbolicLink:
                    File.CreateSymbolicLink(path, node.LinkTarget);
                    owner.Take(path);
                    break;
                case NodeType.File:
                    files.Add((node, path));
                    break;
            }
        }
    }
}
