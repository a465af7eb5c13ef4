using Holdfast.Blocks.Hydration;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Reporting;
using Holdfast.Protection.Restores;
using Holdfast.Protection.Scanning;
using Holdfast.Protection.Volumes;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Vaults;

namespace Holdfast.Workers.Recoveries.InstantRestores;

/// <summary>The content of an instant restore of files: a directory of a snapshot.</summary>
internal sealed record InstantTreeRestore(RecoveryContext Context, string Directory, string Target)
{
    public RestoreSelection Selection { get; init; } = RestoreSelection.All;

    /// <inheritdoc cref="SnapshotRestoreOptions.OwnershipByName"/>
    public bool? OwnershipByName { get; init; }

    /// <inheritdoc cref="RestorePreflight.ReplacesSource"/>
    public bool ReplacesSource { get; init; }

    // The target holds nothing but the restore's own state, so only the original path needs this machine's files.
    public SnapshotUse Use =>
        new(Directory)
        {
            Selection = Selection,
            Target = BytePaths.Absolute(Target) == BytePaths.Absolute("/" + Directory) ? Target : null,
        };

    /// <summary>Refuses what cannot be restored at once or would do harm, and returns the request to run.</summary>
    public async Task<RestoreRequest> PrepareAsync(
        VaultRepository vault,
        Snapshot snapshot,
        bool isTargetNew,
        CancellationToken cancellationToken
    )
    {
        if (Directory.Length == 0 && await ImageSnapshot.FindAsync(vault, snapshot, cancellationToken) is not null)
        {
            throw new UsageException(
                "image-option",
                $"Snapshot {snapshot.ShortId} is a volume image, so --instant does not apply.",
                "To use it at once, run 'holdfast iscsi serve', 'holdfast vm start' or 'holdfast mount'."
            );
        }

        if (SnapshotDefects.RepairFailure(snapshot, target: null) is { } repaired)
            throw new HoldfastException(
                repaired.Kind,
                repaired.Code,
                repaired.Message,
                "Choose another snapshot, or restore what is left of this one without --instant."
            );

        var accounts = OwnershipByName == true ? new AccountMap(snapshot.Facts) : null;
        var request = new RestoreRequest
        {
            Tree = await TreeRestore.FindAsync(vault, snapshot.Tree, Directory, cancellationToken),
            Target = Target,
            TargetAccess = isTargetNew
                ? await TargetAccess.FindAsync(vault, snapshot.Tree, Directory, cancellationToken, accounts)
                : null,
            Selection = Selection,
            Accounts = accounts,
        };
        var filter = await SnapshotSelection
            .Any(Context.Time)
            .WithClusterAsync(Context.Locations.Agent, Context.Time, cancellationToken);
        var preflight = new RestorePreflight(snapshot, Directory, Target)
        {
            HasChosenOwners = OwnershipByName is not null,
            ReplacesSource = ReplacesSource,
            Cluster = filter.Cluster,
        };
        return await preflight.RunAsync(vault, request, Context.Warn, cancellationToken);
    }

    // A file whose size and modification time match is not read.
    public async Task<string?> FindDifferenceAsync(
        VaultRepository vault,
        Snapshot snapshot,
        CancellationToken cancellationToken
    )
    {
        string? first = null;
        var finished = this with { OwnershipByName = OwnershipByName ?? false };
        var request = await finished.PrepareAsync(vault, snapshot, isTargetNew: false, cancellationToken) with
        {
            DryRun = true,
            Overwrite = OverwriteMode.IfChanged,
            OnAction = action =>
                first ??= action.Kind is RestoreActionKind.Create or RestoreActionKind.Update ? action.Path : null,
            OnIssue = issue => first ??= issue.Path,
        };
        await new TreeRestore(vault, Context.Time).RunAsync(request, cancellationToken);
        return first;
    }

    public async Task BuildAsync(RecoverySession session, Skeleton skeleton, CancellationToken cancellationToken)
    {
        var snapshot = session.Snapshots[0];
        FileIssue? loss = null;
        var request = await PrepareAsync(session.Source.Vault, snapshot, skeleton.IsTargetNew, cancellationToken) with
        {
            Target = skeleton.Root,
            OnIssue = issue =>
            {
                if (issue.IsLoss)
                    loss ??= issue;
                else
                    Context.Warn(NameText.ForPeople($"{issue.Path}: {issue.Message}"));
            },
        };
        var result = await skeleton.RestoreAsync(request, Context.Time, cancellationToken);
        if (loss is not null)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "restore.incomplete",
                NameText.ForPeople($"{loss.Path} cannot be restored: {loss.Message}"),
                "Nothing was restored. Exclude the path, or restore without --instant."
            );
        }

        // As after a dry run, nothing stays of a skeleton that fails.
        if (SnapshotRestore.ReportSelection(Context.Warn, snapshot, request with { DryRun = true }, result) is { } lack)
            throw lack;
        if (request.Accounts is { } accounts && AccountMap.DescribeUnmapped([accounts]) is { } unmapped)
            Context.Warn(unmapped);
    }
}
