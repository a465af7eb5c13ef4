using Holdfast.Protection.Backups;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Restores;

/// <summary>
/// Writes what a snapshot holds into a directory. What is there already is compared and only differences are fetched.
/// </summary>
/// <remarks>No file's content is in memory whole, and no more than a batch of the plan. An error of one file is reported and the restore goes on.</remarks>
/// <param name="vault">Where trees and content are read.</param>
/// <param name="time">The clock of the progress.</param>
public sealed class TreeRestore(IRestoreSource vault, TimeProvider time)
{
    /// <summary>Restores from a vault whose index is loaded.</summary>
    public TreeRestore(VaultRepository vault, TimeProvider time) : this(new VaultRestoreSource(vault), time) { }

    /// <summary>Gets how far it is.</summary>
    public BackupMeter Meter { get; } = new(time);

    /// <summary>Restores.</summary>
    /// <exception cref="HoldfastException"><c>restore.target</c>, <c>restore.selection</c>, <c>restore.delete-root</c>, or what the vault says.</exception>
    public async Task<RestoreResult> RunAsync(RestoreRequest request, CancellationToken cancellationToken)
    {
        request.Selection.Validate();
        UnfinishedRestore.RequireAbsent(request.Target);
        if (!request.DryRun) MakeTarget(request.Target);
        var log = new RestoreLog(request, Meter);
        using var target = request.DryRun && !BytePaths.IsDirectory(request.Target) ? null : TargetRoot.Open(request.Target);
        if (request.DeleteIn is not null && request.Selection.IsAll && target?.IsMachineRoot() == true)
        {
            throw new HoldfastException(ErrorKind.Invalid, "restore.delete-root", $"Refusing to restore a whole snapshot with --delete to '{request.Target}', the root directory.",
                "Add --include or --exclude, choose another target, or omit --delete.");
        }

        if (!request.DryRun) request.TargetAccess?.ApplyTo(target!);
        var source = request.Prepared ?? vault;
        await new RestoreWalk(source, target, request, log, Meter).RunAsync(cancellationToken);
        if (request.Verify && !request.DryRun)
            await new RestoreVerify(source, target!, request, log).RunAsync(cancellationToken);
        return log.Result;
    }

    /// <summary>Finds a file that a restore would overwrite, without changing anything. Null if there is none.</summary>
    public async Task<string?> FindConflictAsync(RestoreRequest request, CancellationToken cancellationToken)
    {
        if (!BytePaths.IsDirectory(request.Target)) return null;
        using (var target = TargetRoot.Open(request.Target))
        {
            if (target.List(LinuxPath.Of("")).Count == 0) return null;
        }

        string? conflict = null;
        using var search = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            var dryRun = request with { DryRun = true, FindsConflicts = true, DeleteIn = null };
            await RunAsync(dryRun with { OnIssue = null, OnAction = Note }, search.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested && conflict is not null)
        {
            // One conflict is enough.
        }

        return conflict;

        void Note(RestoreAction action)
        {
            // Without DeleteIn, only a SQLite database's WAL and journal are deleted. They hold its newest data.
            if (action.Kind is not (RestoreActionKind.Update or RestoreActionKind.Delete)) return;
            conflict ??= action.Path;
            search.Cancel();
        }
    }

    /// <summary>The tree of a path in a snapshot, to restore only that.</summary>
    /// <exception cref="HoldfastException"><c>snapshot.path-not-found</c>.</exception>
    public static async Task<BlobId> FindAsync(IBlobSource source, BlobId root, string path, CancellationToken cancellationToken)
    {
        var tree = root;
        foreach (var name in path.Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            var node = (await Tree.LoadAsync(source, tree, cancellationToken)).Find(name);
            tree = node?.Subtree ?? throw new HoldfastException(ErrorKind.NotFound, "snapshot.path-not-found", $"The snapshot has no directory '{path}'.",
                node is null
                    ? "List it with 'holdfast ls'. If the vault has several sources, select one with --path SOURCE."
                    : $"'{ByteText.ToPrintable(name)}' is not a directory. "
                        + $"To restore one file, use --include '{path}'.");
        }

        return tree;
    }

    private static void MakeTarget(string path)
    {
        try
        {
            BytePaths.CreateDirectory(path);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            throw new HoldfastException(ErrorKind.Invalid, "restore.target", $"Cannot create '{path}': {refused.Message}", "Name a directory with --target.", refused);
        }
    }
}
