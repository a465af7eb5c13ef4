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

    /// <summary>A file's content, for small ones.</summary>
    public async Task<byte[]> ReadAsync(Node file, CancellationToken cancellationToken)
    {
        using var content = new MemoryStream();
        foreach (var blob in file.Content ?? []) content.Write(await source.LoadAsync(BlobKind.Data, blob, cancellationToken));
        meter?.Add(content.Length);
        return content.ToArray();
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
            foreach (var (node, path) in files) LayDownEmpty(node, path, owner, deferred);
            return;
        }

        foreach (var batch in files.Chunk(FilesAtOnce)) await LayDownAsync(batch, owner, cancellationToken);
    }

    /// <summary>Lays down a file. It must not be there.</summary>
    public Task LayDownAsync(Node node, string path, FileOwner owner, CancellationToken cancellationToken) =>
        LayDownAsync([(node, path)], owner, cancellationToken);

    /// <summary>Writes several files together, with few requests. None of them may exist.</summary>
    public async Task LayDownAsync((Node Node, string Path)[] files, FileOwner owner, CancellationToken token)
    {
        using var writer = new PackedFileWriter(source, meter);
        foreach (var (node, path) in files) await writer.AddAsync(node, path, token);
        await writer.FillAsync(token);
        foreach (var (_, path) in files) owner.Take(path);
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
