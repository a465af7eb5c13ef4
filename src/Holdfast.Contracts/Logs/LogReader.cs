using Holdfast.Contracts.Client;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Contracts.Logs;

/// <summary>Reads one log, or those of a policy's jobs as one. Each read continues after the previous one.</summary>
public sealed class LogReader
{
    private readonly NodeApiClient _agent;
    private readonly (string? Label, Contract<LogPage> Call)[] _logs;
    private LogPage[]? _previous;

    public LogReader(NodeApiClient agent, Contract<LogPage> call)
        : this(agent, [(null, call)]) { }

    private LogReader(NodeApiClient agent, (string?, Contract<LogPage>)[] logs) => (_agent, _logs) = (agent, logs);

    /// <param name="callOf">The request for the log of a job.</param>
    /// <returns>Null if no job belongs to a policy of that name.</returns>
    public static async Task<LogReader?> OfPolicyAsync(
        NodeApiClient agent,
        string policy,
        Func<string, Contract<LogPage>> callOf,
        CancellationToken cancellationToken
    )
    {
        var jobs = (await agent.CallAsync(JobApi.List, cancellationToken)).Where(job => job.Policy == policy).ToList();
        return jobs.Count == 0 ? null : new(agent, [.. jobs.Select(job => (job.DisplayName, callOf(job.Name)))]);
    }

    public async Task<LogPage> ReadAsync(int limit, CancellationToken cancellationToken)
    {
        var pages = new LogPage[_logs.Length];
        var options = new ParallelOptions { MaxDegreeOfParallelism = 8, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, pages.Length, options, async (index, stop) =>
        {
            var call = _logs[index].Call.With("limit", $"{limit}").With("after", _previous?[index].Cursor);
            pages[index] = await _agent.CallAsync(call, stop);
        });

        // The cursors advance together, so that a read that fails part-way loses no line.
        _previous = pages;
        if (_logs is [(null, _)])
            return pages[0];
        var lines = pages
            .SelectMany(
                (page, index) =>
                    page.Lines.Select(line => line with { Source = $"[{_logs[index].Label}] {line.Source}" })
            )
            .OrderBy(line => line.At)
            .ToList();
        return new(
            [.. lines.TakeLast(limit)],
            [.. pages.SelectMany(page => page.Missing).Distinct()],
            lines.Count > limit || pages.Any(page => page.Truncated)
        );
    }
}
