using System.Text;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Restores;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Machines;

/// <summary>A machine backup in a vault whose index is loaded.</summary>
public sealed class MachineSnapshot
{
    /// <summary>The directory of the snapshot that holds the description and ReaR's layout. No machine has it.</summary>
    public const string MetadataDirectory = "/.holdfast-machine";

    internal const string DescriptionFile = "machine.json";
    internal const string LayoutDirectory = "rear";
    internal const string SealedStateFile = "node-state.sealed";

    private MachineSnapshot(VaultRepository vault, Snapshot snapshot, MachineDescription description) =>
        (Vault, Snapshot, Description) = (vault, snapshot, description);

    public VaultRepository Vault { get; }

    public Snapshot Snapshot { get; }

    public MachineDescription Description { get; }

    /// <summary>Gets whether the node's secrets are sealed and were not opened, so that a restored node would lack them.</summary>
    public bool IsSealed => Description.RecoveryKey is not null && NodeState is null;

    private byte[]? NodeState { get; init; }

    /// <summary>Gets the selection of the machine's own files.</summary>
    public static RestoreSelection Files { get; } = new() { Excludes = new PatternList([MetadataDirectory]) };

    /// <exception cref="HoldfastException"><c>machine.not-one</c>, <c>machine.damaged</c> or <c>machine.too-new</c>.</exception>
    public static async Task<MachineSnapshot> OpenAsync(
        VaultRepository vault,
        Snapshot snapshot,
        CancellationToken cancellationToken
    )
    {
        if (!snapshot.Facts.IsMachine)
        {
            throw new HoldfastException(
                ErrorKind.Invalid,
                "machine.not-one",
                $"Snapshot {snapshot.ShortId} is not a machine backup.",
                "Choose a snapshot made with 'holdfast backup --machine'."
            );
        }

        var json = await ReadAsync(vault, snapshot, $"{MetadataDirectory}/{DescriptionFile}", cancellationToken)
            ?? throw Damaged("it has no machine.json");
        return new(vault, snapshot, MachineDescription.Parse(json));
    }

    /// <summary>Reads the node's secrets as they were sealed to <see cref="MachineDescription.RecoveryKey"/>.</summary>
    /// <exception cref="HoldfastException"><c>machine.damaged</c>.</exception>
    public async Task<byte[]> ReadSealedStateAsync(CancellationToken cancellationToken) =>
        await ReadAsync(Vault, Snapshot, $"{MetadataDirectory}/{SealedStateFile}", cancellationToken)
        ?? throw Damaged($"it has no {SealedStateFile}");

    /// <summary>Returns this backup with the decrypted content of <see cref="ReadSealedStateAsync"/>.</summary>
    public MachineSnapshot WithNodeState(byte[] archive) => new(Vault, Snapshot, Description) { NodeState = archive };

    /// <summary>Adds the node's secrets to its restored files, if they were sealed and are opened.</summary>
    /// <param name="root">Where the restored root file system is mounted.</param>
    public void RestoreNodeState(string root)
    {
        if (NodeState is { } archive)
            NodeStateArchive.Extract(archive, root);
    }

    /// <summary>Reads a small file. Null if the snapshot has no regular file there.</summary>
    public async Task<string?> ReadTextAsync(string path, CancellationToken cancellationToken) =>
        await ReadAsync(Vault, Snapshot, path, cancellationToken) is { } bytes ? Encoding.UTF8.GetString(bytes) : null;

    /// <inheritdoc cref="ReadTextAsync"/>
    public Task<byte[]?> ReadBytesAsync(string path, CancellationToken cancellationToken) =>
        ReadAsync(Vault, Snapshot, path, cancellationToken);

    /// <summary>Returns the names of the regular files in a directory.</summary>
    public async Task<IReadOnlyList<string>> ListFilesAsync(string path, CancellationToken cancellationToken)
    {
        var directory = await new StoredFiles(Vault).FindAsync(Snapshot.Tree, path[1..], cancellationToken);
        if (directory?.Subtree is not { } tree)
            return [];
        var nodes = (await Tree.LoadAsync(Vault, tree, cancellationToken)).Nodes;
        return [.. nodes.Where(node => node.Type == NodeType.File).Select(node => node.Name)];
    }

    /// <summary>Restores, and fails if any file is missing afterwards.</summary>
    /// <exception cref="HoldfastException"><c>restore.incomplete</c>, or an error of the restore.</exception>
    public static async Task<RestoreResult> RestoreAsync(
        TreeRestore restore,
        RestoreRequest request,
        CancellationToken token
    )
    {
        FileIssue? first = null;
        var result = await restore.RunAsync(request with { OnIssue = Note }, token);
        if (first is not null)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "restore.incomplete",
                $"{ByteText.ToPrintable(first.Path)} could not be restored: {first.Message.TrimEnd('.')}.",
                "Check the free space and the vault ('holdfast vault check'), then run the command again."
            );
        }

        return result;

        void Note(FileIssue issue)
        {
            // A file system may refuse an attribute that the original had, such as one of btrfs.
            if (issue.Kind != FileIssueKind.Metadata)
                Interlocked.CompareExchange(ref first, issue, null);
            request.OnIssue?.Invoke(issue);
        }
    }

    internal static HoldfastException Damaged(string cause) =>
        new(
            ErrorKind.Conflict,
            "machine.damaged",
            $"The machine backup cannot be used: {cause}.",
            "Choose another snapshot, or restore its files with 'holdfast restore'."
        );

    private static async Task<byte[]?> ReadAsync(
        IBlobSource vault,
        Snapshot snapshot,
        string path,
        CancellationToken cancellationToken
    )
    {
        var files = new StoredFiles(vault);
        return await files.FindAsync(snapshot.Tree, path[1..], cancellationToken) is { Type: NodeType.File } file
            ? await files.ReadAsync(file, cancellationToken)
            : null;
    }
}
