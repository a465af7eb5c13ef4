using Holdfast.Cluster.Syncs;
using Holdfast.Contracts.Helpers.Syncs;
using Holdfast.Contracts.Syncs;
using Holdfast.Sync.Model;

namespace Holdfast.Workers.Jobs;

/// <summary>Lists and restores one endpoint's kept versions for the agent.</summary>
internal sealed class VersionRequests(ISyncEndpoint tree, string endpoint, TimeProvider time)
{
    public async Task<SyncVersionList> ListAsync(SyncRequest request, CancellationToken cancellationToken)
    {
        long total = 0;
        List<SyncVersionInfo> listed = [];
        List<SyncProblem> problems = [];
        var query = new VersionQuery(await ResolveAsync(request.Path, cancellationToken), request.Since);
        await foreach (var page in tree.ListVersionsAsync(query, cancellationToken))
        {
            total += page.Versions.Count;
            listed.AddRange(page.Versions.Take(request.Limit - listed.Count).Select(InfoOf));
            problems.AddRange(page.Problems);
        }

        return new(total, listed, [.. FailuresOf(problems).Take(request.Limit)]);
    }

    /// <summary>Restores each path's first version since the given time, or without one its newest version.</summary>
    public async Task<SyncUndoResult> UndoAsync(SyncRequest request, CancellationToken cancellationToken)
    {
        var path = await ResolveAsync(request.Path, cancellationToken);
        var selection = new VersionSelection
        {
            Paths = path.IsRoot ? [] : [path],
            Ids = [],
            Since = request.Since,
        };
        var matches = await selection.FindAsync(tree, cancellationToken);
        var chosen = selection.Choose(matches, $"endpoint {endpoint}");
        List<KeptVersion> restored = [];
        List<SyncFailureInfo> failures = [.. FailuresOf(matches.Problems)];
        await foreach (
            var (version, result) in VersionSelection.RestoreAsync(tree, chosen, request.DryRun, cancellationToken)
        )
        {
            var isRestored = result.Outcome == OperationOutcome.Applied;
            if (isRestored)
                restored.Add(version);
            if (result.Problem is { } problem)
                failures.Add(FailureOf(version.Path, problem) with { IsWarning = isRestored });
        }

        return new(
            restored.Count,
            [.. restored.Take(request.Limit).Select(InfoOf)],
            [.. failures.OrderBy(failure => failure.IsWarning).Take(request.Limit)],
            request.DryRun,
            Failed: chosen.Count - restored.Count
        );
    }

    /// <summary>Also accepts a path as lists show it, with <c>\xNN</c> for bytes that are not printable.</summary>
    private async Task<SyncPath> ResolveAsync(string? text, CancellationToken cancellationToken)
    {
        text = text?.TrimEnd('/');
        if (text is null or ".")
            return SyncPath.Root;
        if (text.Contains(@"\x", StringComparison.Ordinal))
        {
            await foreach (var page in tree.ListVersionsAsync(new(), cancellationToken))
            {
                var paths = page.Versions.SelectMany(version => version.Path.Ancestors().Append(version.Path));
                if (paths.FirstOrDefault(path => path.ToString() == text) is { IsRoot: false } shown)
                    return shown;
            }
        }

        return SyncPath.Parse(text);
    }

    private static SyncVersionInfo InfoOf(KeptVersion version) =>
        new(version.Path.ToString(), version.KeptAt, version.Size, version.Reason);

    private IEnumerable<SyncFailureInfo> FailuresOf(IEnumerable<SyncProblem> problems) =>
        problems.Select(problem => FailureOf(SyncPath.Root, problem));

    private SyncFailureInfo FailureOf(SyncPath path, SyncProblem problem) =>
        new(path.ToString(), endpoint, problem.Code, problem.Message, time.GetUtcNow());
}
