using System.Security.Cryptography;
using System.Text;
using Holdfast.Protection.Restores;
using Holdfast.Reliability.Tests.Programs;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Reliability.Tests.Comparison;

/// <summary>A vault whose trees are looked at.</summary>
internal sealed class OpenedVault : IAsyncDisposable
{
    private readonly DirectoryBackend _backend;
    private readonly VaultRepository _vault;

    private OpenedVault(DirectoryBackend backend, VaultRepository vault) => (_backend, _vault) = (backend, vault);

    public static async Task<OpenedVault> OpenAsync(VaultFolder folder)
    {
        var backend = new DirectoryBackend(folder.Path);
        using var password = new VaultPassword(Tools.Password);
        var vault = await VaultRepository.OpenAsync(backend, password, default);
        await vault.LoadIndexAsync(default);
        return new(backend, vault);
    }

    /// <summary>What a snapshot has of a directory.</summary>
    public Task<BlobId> TreeOfAsync(Snapshot snapshot, string path) => TreeRestore.FindAsync(_vault, snapshot.Tree, path, default);

    /// <summary>The entries of two trees that are not the same, as they are stored.</summary>
    public async Task<string> DifferenceAsync(BlobId restic, BlobId ours)
    {
        var (theirs, own) = (await LinesAsync(restic, ""), await LinesAsync(ours, ""));
        return string.Join('\n', theirs.Except(own).Select(line => "restic " + line).Concat(own.Except(theirs).Select(line => "we     " + line)).Take(40));
    }

    /// <summary>The files of a hard-linked inode that changed, or was reused, between the reads of its names.</summary>
    public async Task<List<(string Path, Node Node)>> ChangedLinksAsync(BlobId tree) =>
    [
        .. (await FilesAsync(tree, ""))
            .GroupBy(file => (file.Node.DeviceId, file.Node.Inode))
            .Where(names => names.Any(file => file.Node.Links > 1))
            .Where(names => names.DistinctBy(file => (file.Node.Links, file.Node.ChangedAt, string.Join(' ', file.Node.Content!))).Count() > 1)
            .SelectMany(names => names),
    ];

    /// <summary>The SHA-256 of a file's content, as a <see cref="TreePicture"/> shows it.</summary>
    public async Task<string> HashAsync(Node file)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var id in file.Content!) hash.AppendData(await _vault.LoadAsync(BlobKind.Data, id, default));
        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }

    public async ValueTask DisposeAsync()
    {
        await _vault.DisposeAsync();
        await _backend.DisposeAsync();
    }

    private async Task<List<(string Path, Node Node)>> FilesAsync(BlobId tree, string prefix)
    {
        List<(string, Node)> files = [];
        foreach (var node in (await Tree.LoadAsync(_vault, tree, default)).Nodes)
        {
            if (node.Subtree is { } subtree) files.AddRange(await FilesAsync(subtree, $"{prefix}{node.Name}/"));
            else if (node is { Type: NodeType.File, Content: not null, IsUnreadable: false }) files.Add((prefix + node.Name, node));
        }

        return files;
    }

    private async Task<List<string>> LinesAsync(BlobId tree, string path)
    {
        List<string> lines = [];
        var nodes = (await Tree.LoadAsync(_vault, tree, default)).Nodes;
        var text = Encoding.UTF8.GetString(await _vault.LoadAsync(BlobKind.Tree, tree, default));
        foreach (var node in nodes)
        {
            // What is below a directory has lines of its own.
            if (node.Subtree is not { } subtree) continue;
            text = text.Replace($"{subtree}", "", StringComparison.Ordinal);
            lines.AddRange(await LinesAsync(subtree, path + "/" + ByteText.ToPrintable(node.Name)));
        }

        lines.AddRange(text.Replace("},{\"name\"", "}\n{\"name\"", StringComparison.Ordinal).Split('\n').Select(line => $"{path} {line}"));
        return lines;
    }
}
