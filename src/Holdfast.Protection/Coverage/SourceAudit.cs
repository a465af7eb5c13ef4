using Holdfast.Protection.Backups;
using Holdfast.Protection.Databases.Files;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Coverage;

/// <summary>Decides whether a finished backup missed the data of a source (docs/design/files.md).</summary>
public sealed class SourceAudit
{
    private const int MaxChangedFiles = 20;

    private readonly CoverageRecorder _coverage;
    private readonly SourceHistory _history;
    private readonly BackupResult _result;
    private HashSet<string>? _resolvedSources;

    private SourceAudit(CoverageRecorder coverage, SourceHistory history, BackupResult result) =>
        (_coverage, _history, _result) = (coverage, history, result);

    private bool SavedNoData =>
        _result.Counts.ProcessedBytes == 0
        || (
            _coverage.Filter.IfPresent.Count > 0 && _coverage.Sources.TrueForAll(one => one.Level != ContentLevel.Data)
        );

    /// <summary>Examines the sources. Only a source without data costs any I/O.</summary>
    /// <param name="earlier">The earlier snapshots of the same host, oldest first.</param>
    /// <param name="allowEmpty">Whether a source that exists and is readable may have no data.</param>
    public static async Task<IReadOnlyList<SourceFinding>> RunAsync(
        IBlobSource vault,
        BackupResult result,
        IEnumerable<Snapshot> earlier,
        bool allowEmpty,
        CancellationToken cancellationToken
    )
    {
        if (result.Coverage is not { } coverage)
            return [];

        var audit = new SourceAudit(coverage, new(vault, earlier, coverage.Filter), result);
        List<SourceFinding> findings = [.. result.Databases.Select(one => one.ToFinding()).OfType<SourceFinding>()];
        string[] reported = [.. findings.Select(finding => finding.Path)];
        foreach (var source in coverage.Sources.Where(source => source.Level != ContentLevel.Data))
        {
            if (source.Type is null)
                findings.Add(SourceFinding.Missing(source.Path));
            else if (reported.Any(path => PathParts.IsIn(path, source.Path) || PathParts.IsIn(source.Path, path)))
                continue;
            else if (source.HasUnreadable && !result.IsComplete)
                findings.Add(new(source.Path, "could not be read", IsMissed: true));
            else if (!allowEmpty && await audit.ExamineAsync(source, cancellationToken) is { } finding)
                findings.Add(finding);
        }

        return findings;
    }

    /// <summary>Records in a snapshot its consistency, and what its backup skipped and missed.</summary>
    public static Snapshot Mark(Snapshot snapshot, BackupResult result, IEnumerable<SourceFinding> findings)
    {
        string[] missed = [.. findings.Where(finding => finding.IsMissed).Select(finding => finding.Path)];
        return snapshot with
        {
            Facts = snapshot.Facts with
            {
                Consistency = result.Consistency,
                DataDirectories =
                [
                    .. from database in result.Databases
                    where
                        database
                            is { Problem: null, Method: not (DatabaseMethod.CommittedState or DatabaseMethod.FileSet) }
                    select (ByteText.ToRecorded(database.Path), database.Consistency),
                ],
                IsIncomplete = !result.IsComplete || missed.Length > 0,
                MissedSources = missed,
                ChangedFiles = [.. result.ChangedFiles.Take(MaxChangedFiles).Select(ByteText.ToPrintable)],
                Coverage = result.Coverage?.Describe(snapshot),
                AclAccounts = [.. result.Coverage?.ListAclAccounts() ?? []],
            },
        };
    }

    private async Task<SourceFinding?> ExamineAsync(SourceTally source, CancellationToken cancellationToken)
    {
        var isSavedLink = source is { Type: NodeType.SymbolicLink, HasExcluded: false };

        // Among other data, a single empty or excluded file is ordinary: a rotated log, or a line of find's output.
        if (source.Type != NodeType.Directory && !isSavedLink && !SavedNoData)
            return null;

        var hadMore = await _history.LevelOfAsync(source.Path, cancellationToken) > source.Level;
        if (!hadMore && _coverage.IsNested(source))
            return null;
        if (isSavedLink)
            return ExamineLink(source, hadMore);
        if (source.HasExcluded)
        {
            var matchesParent = _coverage.Filter.LeavesOut(PathParts.Parent(source.Path));
            return new(source.Path, "has all its data excluded", hadMore || SavedNoData || matchesParent);
        }

        if (hadMore)
            return new(source.Path, "is empty, but was not in its last good snapshot", IsMissed: true);
        return _result.Counts.Files == 0 ? new(source.Path, "is empty", IsMissed: false) : null;
    }

    private SourceFinding? ExamineLink(SourceTally source, bool hadMore)
    {
        _resolvedSources ??=
        [
            .. _coverage
                .Sources.Where(other => other.Type != NodeType.SymbolicLink)
                .Select(other => BytePaths.Resolve(other.Path))
                .OfType<string>(),
        ];
        var target = BytePaths.Resolve(source.Path);
        if (target is not null && PathParts.SelfAndAncestors(target).Any(_resolvedSources.Contains))
            return null;

        const string Reason = "is a symlink, and only the link was saved";
        return BytePaths.IsDirectory(source.Path)
            ? new(source.Path, $"{Reason} (add a trailing slash to follow it)", IsMissed: true)
            {
                Advice = "To follow the symlink, add a trailing slash to its path",
            }
            : new(source.Path, Reason, hadMore || SavedNoData) { Advice = "Back up the symlink's target instead" };
    }
}
