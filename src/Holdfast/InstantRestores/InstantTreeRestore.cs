using Holdfast.Blocks.Hydration;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Recoveries;
using Holdfast.Cli.Vaults;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Reporting;
using Holdfast.Protection.Restores;
using Holdfast.Protection.Volumes;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.InstantRestores;

/// <summary><c>holdfast restore SNAPSHOT[:DIR] --target DIR --instant</c></summary>
internal sealed class InstantTreeRestore(Invocation run, string directory, RestoreSelection selection)
{
    private static readonly string[] Unsupported =
    [
        "--verify",
        "--delete",
        "--no-sparse",
        "--dry-run",
        "--inside",
        "--overwrite",
    ];

    private static readonly string[] Choosing =
    [
        "--include",
        "--iinclude",
        "--exclude",
        "--iexclude",
        "--host",
        "--path",
        "--tag",
        "--volume",
    ];

    public static InstantRestoreRequest Request(
        Invocation run,
        string snapshot,
        string target,
        VaultAccess access,
        SnapshotFilter filter
    )
    {
        var given = run.Parsed.CommandResult.Command.Options.Where(run.Has).ToDictionary(option => option.Name);
        if (Array.Find(Unsupported, given.ContainsKey) is { } name)
            throw new UsageException("invalid", $"{name} cannot be combined with --instant.", "Remove one of them.");

        var selection = new RestoreSelection
        {
            Includes = new(Values("--include")),
            IncludesIgnoringCase = new(Values("--iinclude"), ignoreCase: true),
            Excludes = new(Values("--exclude")),
            ExcludesIgnoringCase = new(Values("--iexclude"), ignoreCase: true),
        };
        var directory = SnapshotChoice.Parse(snapshot).Path;
        var choices = Choosing.SelectMany(option => Values(option).Select(value => $"{option}={value}"));
        var restore = new InstantTreeRestore(run, directory, selection);
        return new(target, access)
        {
            SnapshotNames = [snapshot],
            WantsLatest = SnapshotChoice.Parse(snapshot).IsLatest,
            Filter = filter,
            Identity = string.Join('\0', ["files", directory.Trim('/'), .. choices]),
            BuildAsync = restore.BuildAsync,
            FindDifferenceAsync = (vault, found, token) => restore.FindDifferenceAsync(vault, found, target, token),
        };

        string[] Values(string option) =>
            given.TryGetValue(option, out var found)
                ? [.. run.Parsed.GetResult(found)!.Tokens.Select(token => token.Value)]
                : [];
    }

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
    private async Task<string?> FindDifferenceAsync(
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
        await new TreeRestore(vault, run.Surroundings.Time).RunAsync(request, cancellationToken);
        return first;
    }

    private async Task BuildAsync(RecoverySession session, Skeleton skeleton, CancellationToken cancellationToken)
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
                    run.Report.Warn(NameText.ForPeople($"{issue.Path}: {issue.Message}"));
            },
        };
        var result = await skeleton.RestoreAsync(request, run.Surroundings.Time, cancellationToken);
        if (loss is not null)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "restore.incomplete",
                NameText.ForPeople($"{loss.Path} cannot be restored: {loss.Message}"),
                "Nothing was restored. Exclude the path, or restore without --instant."
            );
        }

        SnapshotRestore.ReportUnmatched(run.Report.Warn, snapshot, request, result);
    }
}
