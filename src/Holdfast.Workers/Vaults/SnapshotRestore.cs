using Holdfast.Blocks.ImageFiles;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Coverage;
using Holdfast.Protection.Images;
using Holdfast.Protection.Reporting;
using Holdfast.Protection.Restores;
using Holdfast.Protection.Scanning;
using Holdfast.Protection.Volumes;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Workers.Vaults;

/// <summary>Restores the files or the image of a snapshot, for the CLI and for restore jobs.</summary>
internal sealed class SnapshotRestore(
    VaultRepository vault,
    Snapshot snapshot,
    SnapshotChoice choice,
    SnapshotFilter filter,
    SnapshotRestoreOptions asked,
    IOperationReport report,
    TimeProvider time
)
{
    private readonly List<string> _warnings = [];

    public Snapshot Snapshot => snapshot;

    private string RepairNote => RepairNoteOf(snapshot);

    public static string RepairNoteOf(Snapshot snapshot) =>
        snapshot.HasTag(ReservedTags.Repaired) ? "; the snapshot was repaired and lacks data" : "";

    /// <summary>Finds the snapshot, and warns of what it lacks.</summary>
    public static async Task<SnapshotRestore> FindAsync(
        VaultRepository vault,
        SnapshotChoice choice,
        SnapshotFilter filter,
        SnapshotRestoreOptions options,
        IOperationReport report,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var use = options.Inside is null ? new SnapshotUse(choice.Path) { Selection = options.Selection } : new();
        List<string> warnings = [];
        var found = await SnapshotFinder.FindAsync(
            vault,
            choice,
            filter,
            use with
            {
                Target = options.Target,
            },
            warnings.Add,
            cancellationToken
        );
        var restore = new SnapshotRestore(vault, found, choice, filter, options, report, time);
        warnings.ForEach(restore.Warn);
        return restore;
    }

    public async Task<RestoreOutcome> RunAsync(CancellationToken cancellationToken)
    {
        var outcome =
            asked.Inside is { } inside ? await RestoreInsideAsync(inside, asked, cancellationToken)
            : await FindImageAsync(cancellationToken) is { } image
                ? await new ImageSnapshotRestore(vault, snapshot, report, time).RunAsync(
                    image,
                    asked,
                    cancellationToken
                )
            : await RestoreFilesAsync(asked, choice.Path, inside: null, cancellationToken);
        var repaired = SnapshotDefects.RepairFailure(snapshot, asked.DryRun is null ? asked.Target : null);
        return outcome with { Lack = repaired ?? outcome.Lack };
    }

    /// <summary>Previews the restore of a whole image. Null if the snapshot holds files.</summary>
    public async Task<RestorePreview?> PreviewImageAsync(CancellationToken cancellationToken) =>
        await FindImageAsync(cancellationToken) is { } image
            ? new ImageSnapshotRestore(vault, snapshot, report, time).Preview(image, asked.Target)
            : null;

    // A directory in an image snapshot selects the files that the image consists of.
    private async Task<StoredImage?> FindImageAsync(CancellationToken cancellationToken) =>
        choice.Path.Length == 0 ? await ImageSnapshot.FindAsync(vault, snapshot, cancellationToken) : null;

    /// <summary>Also keeps the warning for the summary, which is all that a preview shows.</summary>
    private void Warn(string message)
    {
        _warnings.Add(message);
        report.Warn(message);
    }

    private async Task<RestoreOutcome> RestoreInsideAsync(
        InsideImage inside,
        SnapshotRestoreOptions options,
        CancellationToken cancellationToken
    )
    {
        if (options.ConfirmDelete is not null)
            throw new UsageException("invalid", "--delete cannot be combined with --inside.", "Remove --delete.");
        if (options.OwnershipByName == true)
            throw new UsageException(
                "invalid",
                "--ownership-by-name cannot be combined with --inside, because an image has only numbers.",
                "Remove --ownership-by-name."
            );
        var directory = choice.Path;
        string[] includes = [.. options.Includes, .. options.IncludesIgnoringCase];
        var paths = directory.Trim('/').Length > 0 || includes.Length == 0 ? [InsideImage.Rooted(directory)] : includes;
        await using var image = await inside.OpenAsync(vault, snapshot, paths, report.Warn, time, cancellationToken);
        var top = await image.ResolveAsync(directory, explainsLinks: false, cancellationToken);
        if (top.Length == 0)
        {
            options = options with
            {
                Includes = await NormalizeAsync(options.Includes),
                IncludesIgnoringCase = await NormalizeAsync(options.IncludesIgnoringCase),
            };
            foreach (var pattern in options.Excludes.Concat(options.ExcludesIgnoringCase))
            {
                if (await image.IsOutsideAsync(pattern, cancellationToken))
                    report.Warn(
                        NameText.ForPeople($"'{pattern}' excludes nothing. Begin it with its volume, such as /p1.")
                    );
            }
        }

        var files = ImageFileTree.ForRestore(image, top, options.Selection, options.Verify);
        return await RestoreFilesAsync(options, top, files, cancellationToken);

        Task<string[]> NormalizeAsync(IEnumerable<string> patterns) =>
            Task.WhenAll(patterns.Select(pattern => image.NormalizePatternAsync(pattern, cancellationToken)));
    }

    private async Task<RestoreOutcome> RestoreFilesAsync(
        SnapshotRestoreOptions options,
        string directory,
        ImageFileTree? inside,
        CancellationToken cancellationToken
    )
    {
        TreeRestore NewRestore() => inside is null ? new(vault, time) : new(inside, time);

        var targetCheck = new RestoreTargetCheck();
        void Preview(RestoreAction action)
        {
            if (action.Kind == RestoreActionKind.Create)
                targetCheck.Add(Path.Join(options.Target, action.Path), action.Bytes);
            options.DryRun!(action);
        }

        FileIssue? firstIssue = null;
        var (source, root) = (inside ?? (IBlobSource)vault, inside?.Root ?? snapshot.Tree);
        var accounts = options.OwnershipByName == true ? new AccountMap(snapshot.Facts) : null;
        var request = new RestoreRequest
        {
            Accounts = accounts,
            Tree = await TreeRestore.FindAsync(source, root, directory, cancellationToken),
            TargetAccess = BytePaths.IsDirectory(options.Target)
                ? null
                : await TargetAccess.FindAsync(source, root, directory, cancellationToken, accounts),
            Target = options.Target,
            SourceDirectories = inside is not null
                ? new HashSet<string>()
                : RestoreChecks.SourceDirectoriesIn(options.Target, snapshot),
            Selection = options.Selection,
            DryRun = options.DryRun is not null,
            DeleteIn = options.ConfirmDelete is null
                ? null
                : await DeleteScope.FindAsync(vault, snapshot, directory, options.Target, cancellationToken),
            Verify = options.Verify,
            Sparse = !options.NoSparse,
            OnIssue = issue =>
            {
                firstIssue ??= issue;
                report.Issue(issue);
            },
            OnAction = options.DryRun is null ? options.OnAction : Preview,
            Overwrite = options.Overwrite,
        };
        var syncs = await SyncsInTarget.FindAsync(source, request, cancellationToken);
        request = request with { Selection = request.Selection with { Untouched = syncs.StateInUse } };
        var preflight = new RestorePreflight(snapshot, directory, options.Target)
        {
            HasChosenOwners = options.OwnershipByName is not null,
            ReplacesSource = options.ReplacesSource,
            Cluster = filter.Cluster,
        };
        request = inside is null
            ? await preflight.RunAsync(vault, request, Warn, cancellationToken)
            : await preflight.RunAsync(inside, request, Warn, cancellationToken);
        if (snapshot.HasTag(ReservedTags.Repaired))
        {
            var isDeleting = request.DeleteIn is not null && BytePaths.HasContent(request.Target);
            if ((isDeleting ? "" : await NewRestore().FindConflictAsync(request, cancellationToken)) is { } replaced)
                throw SnapshotDefects.RepairedOverwrite(snapshot, request.Target.TrimEnd('/') + replaced);
        }

        foreach (var warning in syncs.Warnings)
            Warn(warning);
        options.ConfirmDelete?.Invoke(snapshot);
        if (request.DeleteIn is { Paths.Count: 0 })
            report.Warn("--delete has no effect: no directory here was backed up as a whole.");
        if (request.DryRun)
            RestoreTargetCheck.RequireCreatable(request.Target);
        else
        {
            var inPlace = inside is null && BytePaths.Absolute(request.Target) == BytePaths.Absolute("/" + directory);
            await options.ConfirmOverwrite(snapshot, inPlace, async () =>
                await NewRestore().FindConflictAsync(request, cancellationToken) is { } path
                    ? request.Target.TrimEnd('/') + path
                    : null
            );
        }

        var (restore, started) = (NewRestore(), time.GetTimestamp());
        var result = await report.WhileAsync(() => restore.RunAsync(request, cancellationToken), restore.Meter.Read);
        var list = $"{options.CommandPrefix}holdfast ls {snapshot.ShortId}{(inside is null ? "" : " --inside")}";
        var mismatch = ReportSelection(report.Warn, snapshot, request, result, list);
        if (accounts is not null && AccountMap.DescribeUnmapped([accounts]) is { } unmapped)
            report.Warn(unmapped);
        var relative =
            inside is null && request is { DryRun: true, Target: "/" }
                ? await RelativeSources.FindAsync(vault, snapshot, cancellationToken)
                : null;
        targetCheck.Warnings().ForEach(Warn);
        var elapsed = time.GetElapsedTime(started);
        return new(
            [.. Summarize(request, result, elapsed)],
            new(
                "summary",
                snapshot.Id,
                result.Files,
                result.Bytes,
                result.WrittenBytes,
                result.Deleted,
                result.VerifiedFiles,
                result.Failures,
                elapsed.TotalSeconds,
                request.DryRun,
                result.Overwritten,
                result.Preserved,
                [.. result.Unmatched.Select(ByteText.ToPrintable)],
                snapshot.Facts.IsIncomplete,
                relative,
                result.Skipped,
                LacksData(result) ? "incomplete" : "completed",
                _warnings.Count > 0 ? _warnings : null
            ),
            Lack: mismatch,
            Failure: result.Failures == 0
                ? null
                : new HoldfastException(
                    ErrorKind.Conflict,
                    "restore.incomplete",
                    $"The restore had {(result.Failures == 1 ? "1 error" : $"{result.Failures} errors")}.",
                    NameText.ForPeople(
                        $"First error: {firstIssue!.Path}: {firstIssue.Message.TrimEnd('.')}. "
                            + "Other files are not affected."
                            + (
                                result.Failures > result.TargetFailures
                                    ? " If the vault is damaged, heal it: "
                                        + "'holdfast vault repair --read-data --from VAULT'."
                                    : ""
                            )
                    )
                )
        );
    }

    /// <summary>Fails if nothing matched. If only some includes did, warns and returns the error for that.</summary>
    public static HoldfastException? ReportSelection(
        Action<string> warn,
        Snapshot snapshot,
        RestoreRequest request,
        RestoreResult result,
        string? listCommand = null
    )
    {
        if (request.Selection.IsAll)
            return null;
        foreach (var path in result.AddedSidecars)
            warn($"'{NameText.ForPeople(path)}' was added to the selection, because its SQLite database needs it.");
        var list = $"List the snapshot's paths with '{listCommand ?? $"holdfast ls {snapshot.ShortId}"}'.";
        var what =
            result.Unmatched.Count > 0
                ? NameText.ForPeople($"'{string.Join("', '", result.Unmatched)}'")
                : "the selection";
        var message = $"No file in snapshot {snapshot.ShortId} matches {what}.";
        if (!result.MatchedAny && result.Failures == 0)
            throw new HoldfastException(
                ErrorKind.NotFound,
                "restore.no-match",
                message,
                $"{list} With SNAPSHOT:DIR, patterns are relative to DIR. "
                    + "If the vault has several sources, 'latest' may be a backup of another one."
            );
        if (result is { Unmatched.Count: 0, Files: 0, Deleted: 0, Failures: 0 })
            warn(message);
        var hint = request.DryRun ? list : $"The rest was restored. {list}";
        return result.Unmatched.Count > 0 ? new(ErrorKind.NotFound, "restore.partial-match", message, hint) : null;
    }

    private bool LacksData(RestoreResult result) =>
        result.Failures > 0 || result.Unmatched.Count > 0 || snapshot.HasTag(ReservedTags.Repaired);

    private IEnumerable<string> Summarize(RestoreRequest request, RestoreResult result, TimeSpan elapsed)
    {
        var amount = $"{Plural.Of(result.Files, "file")}, {SizeText.Format(result.Bytes)}";
        var sideEffects =
            (snapshot.Facts.IsIncomplete ? "; the snapshot is incomplete" : "")
            + RepairNote
            + (result.Overwritten > 0 ? $"; overwritten: {result.Overwritten}" : "")
            + (result.Skipped > 0 ? $"; {DescribeSkipped(request.Overwrite)}: {result.Skipped}" : "")
            + (result.Deleted > 0 ? $"; deleted: {result.Deleted}" : "")
            + (result.Preserved > 0 ? $"; kept because the backup skipped them: {result.Preserved}" : "")
            + (
                result.Unmatched.Count > 0
                    ? $"; not found: {NameText.ForPeople(string.Join(", ", result.Unmatched))}"
                    : ""
            );
        yield return request.DryRun
            ? $"Would restore {amount}{sideEffects}. Dry run: nothing was written."
            : $"{(LacksData(result) ? "Incomplete restore of" : "Restored")} {amount} ({SizeText.Format(result.WrittenBytes)} written) of {snapshot.ShortId} to {request.Target} in {Format(elapsed)}{sideEffects}.";
        if (request.Verify && !request.DryRun)
            yield return $"Verified {Plural.Of(result.VerifiedFiles, "file")}{RepairNote}.";
    }

    internal static string Format(TimeSpan elapsed) =>
        elapsed.ToString(@"h\:mm\:ss\.f", System.Globalization.CultureInfo.InvariantCulture);

    /// <summary>Describes the files that a mode skips, for the summary.</summary>
    private static string DescribeSkipped(OverwriteMode mode) =>
        mode switch
        {
            OverwriteMode.IfChanged => "not compared because size and time match",
            OverwriteMode.IfNewer => "skipped because the existing file is not older",
            _ => "skipped because they exist",
        };
}
