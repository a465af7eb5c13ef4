using Holdfast.Blocks.Hydration;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Reporting;
using Holdfast.Protection.Restores;
using Holdfast.Protection.Volumes;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Vaults;

namespace Holdfast.Workers.Recoveries.InstantRestores;

/// <summary>The content of an instant restore of files: a directory of a snapshot.</summary>
internal sealed class InstantTreeRestore(RecoveryContext context, string directory, RestoreSelection selection)
{
    /// <summary>Finds the directory to restore, and refuses a volume image.</summary>
    public static async Task<BlobId> FindTreeAsync(
        VaultRepository vault,
        Snapshot snapshot,
        string directory,
        CancellationToken cancellationToken
    )
    {
        if (directory.Length == 0 && await ImageSnapshot.FindAsync(vault, snapshot, cancellationToken) is not null)
        {
            throw new UsageException(
                "image-option",
                $"Snapshot {snapshot.ShortId} is a volume image, so --instant does not apply.",
                "To use it at once, run 'holdfast iscsi serve', 'holdfast vm start' or 'holdfast mount'."
            );
        }

        return await TreeRestore.FindAsync(vault, snapshot.Tree, directory, cancellationToken);
    }

    // A file whose size and modification time match is not read.
    public async Task<string?> FindDifferenceAsync(
        VaultRepository vault,
        Snapshot snapshot,
        string target,
        CancellationToken cancellationToken
    )
    {
        string? first = null;
        var request = new RestoreRequest
        {
            Tree = await FindTreeAsync(vault, snapshot, directory, cancellationToken),
            Target = target,
            Selection = selection,
            DryRun = true,
            Overwrite = OverwriteMode.IfChanged,
            OnAction = action =>
                first ??= action.Kind is RestoreActionKind.Create or RestoreActionKind.Update ? action.Path : null,
            OnIssue = issue => first ??= issue.Path,
        };
        await new TreeRestore(vault, context.Time).RunAsync(request, cancellationToken);
        return first;
    }

    public async Task BuildAsync(RecoverySession session, Skeleton skeleton, CancellationToken cancellationToken)
    {
        var snapshot = session.Snapshots[0];
        FileIssue? loss = null;
        var request = new RestoreRequest
        {
            Tree = await FindTreeAsync(session.Source.Vault, snapshot, directory, cancellationToken),
            Target = skeleton.Root,
            TargetAccess = skeleton.IsTargetNew
                ? await TargetAccess.FindAsync(session.Source.Vault, snapshot.Tree, directory, cancellationToken)
                : null,
            Selection = selection,
            OnIssue = issue =>
            {
                if (issue.IsLoss)
                    loss ??= issue;
                else
                    context.Warn(NameText.ForPeople($"{issue.Path}: {issue.Message}"));
            },
        };
        var result = await skeleton.RestoreAsync(request, context.Time, cancellationToken);
        if (loss is not null)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "restore.incomplete",
                NameText.ForPeople($"{loss.Path} cannot be restored: {loss.Message}"),
                "Nothing was restored. Exclude the path, or restore without --instant."
            );
        }

        SnapshotRestore.ReportSelection(context.Warn, snapshot, request, result);
    }
}
