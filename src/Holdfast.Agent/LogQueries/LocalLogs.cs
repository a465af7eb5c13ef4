using Holdfast.Agent.Events;
using Holdfast.Agent.Logs;
using Holdfast.Agent.Resources.Services;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Logs;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.LogQueries;

/// <summary>Reads this node's log files, events and systemd journal. No line leaves this class unmasked.</summary>
/// <param name="isInstalled">Whether this agent is the machine's holdfast.service, and not a development cluster.</param>
internal sealed class LocalLogs(
    LogKeeper keeper,
    LogMasks masks,
    EventJournal journal,
    Func<ClusterView?> view,
    bool isInstalled,
    TimeProvider time
) : IDisposable
{
    private const string Events = "events";

    // One reader at a time: however many ask, and however slow the disk is, the lease keeps its threads.
    private readonly SemaphoreSlim _reading = new(1, 1);
    private readonly SemaphoreSlim _masking = new(1, 1);

    private string Node => journal.Node;

    public Task<LogExcerpt> ReadAsync(LogQuery query, CancellationToken cancellationToken) =>
        InTurnAsync(_reading, () => CollectAsync(query, cancellationToken), cancellationToken);

    /// <summary>The roles and jobs that may have output here, the most recently active first.</summary>
    public Task<IReadOnlyList<string>> ListAsync(CancellationToken cancellationToken)
    {
        var services = view()?.Roles.Keys.Select(role => role.Value).Where(role => UnitsOf(role).Any()) ?? [];
        return InTurnAsync(
            _reading,
            () =>
                Task.FromResult<IReadOnlyList<string>>([
                    .. services.Union(Files().Select(file => file.Role).OfType<string>()),
                ]),
            cancellationToken
        );
    }

    /// <inheritdoc cref="LogMasks.Of"/>
    public Task<LogMask> MaskOfAsync(string? role, CancellationToken cancellationToken) =>
        InTurnAsync(
            _masking,
            async () =>
            {
                if (view() is { } current)
                    await masks.LearnAsync(current, cancellationToken);
                return masks.Of(role);
            },
            cancellationToken
        );

    public Task RememberSecretsAsync(ClusterView seen, CancellationToken cancellationToken) =>
        InTurnAsync(
            _masking,
            async () =>
            {
                await masks.LearnAsync(seen, cancellationToken);
                masks.Save();
                return true;
            },
            cancellationToken
        );

    public void Dispose()
    {
        _reading.Dispose();
        _masking.Dispose();
    }

    /// <summary>A caller that gives up does not wait for a disk that hangs, and the next one does not join it there.</summary>
    private static async Task<T> InTurnAsync<T>(
        SemaphoreSlim turn,
        Func<Task<T>> work,
        CancellationToken cancellationToken
    )
    {
        await turn.WaitAsync(cancellationToken);
        return await Task.Run(RunAsync, CancellationToken.None).WaitAsync(cancellationToken);

        async Task<T> RunAsync()
        {
            try
            {
                return await work();
            }
            finally
            {
                turn.Release();
            }
        }
    }

    private async Task<LogExcerpt> CollectAsync(LogQuery query, CancellationToken cancellationToken)
    {
        var events = journal
            .Last(int.MaxValue)
            .Where(item => query.Role is null || item.Role?.Split('@')[0] == query.Role)
            .ToList();
        var failure = events.FindLast(item =>
            item is { Kind: "resource.failed" or "resource.problem", Resource: { } resource }
            && query.Includes(resource)
        );
        if (query is { OfFailure: true, Sources: null, Run: null } && failure is not null)
            query = query with { Sources = [failure.Resource!] };

        var mask = await MaskOfAsync(query.Role, cancellationToken);
        var files = Files().Where(file => file.Role == query.Role && query.Includes(file.Source));
        var parts = files.Select(file => Read(file, query, mask)).ToList();
        foreach (var (source, unit) in UnitsOf(query.Role).Where(unit => query.Includes(unit.Source)))
            AddMasked(await new SystemJournal(Node, time).ReadAsync(unit, source, query, cancellationToken));
        if (!query.OfFailure && query.Includes(Events) && events.Count > 0)
            AddMasked(Read(events, query));
        return LogExcerpt.Merge(parts, query) with { FailedAt = failure?.At };

        // The agent also prints each event.
        void AddMasked(LogExcerpt part) =>
            parts.Add(
                part with
                {
                    Lines =
                    [
                        .. part
                            .Lines.Where(line =>
                                !line.Text.Contains($"{nameof(EventJournal)}[2000]", StringComparison.Ordinal)
                            )
                            .Select(mask.Apply),
                    ],
                }
            );
    }

    private LogExcerpt Read(LogFile file, LogQuery query, LogMask mask)
    {
        try
        {
            return file.Read(keeper, Node, query, mask);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return LogExcerpt.Gap(Node, $"{file.Name} on node {Node} cannot be read: {error.Message}");
        }
    }

    private LogExcerpt Read(List<ClusterEvent> events, LogQuery query)
    {
        // By time, because the events of a node whose disk is full have no numbers.
        var key = $"{Node}/{Events}";
        var after = query.After?.GetValueOrDefault(key);
        var lines =
            from item in Enumerable.Reverse(events).TakeWhile(item => item.At.UtcTicks != after)
            let subject = query.Role is null && item.Resource is not null ? $"{item.Role}: " : ""
            select new LogLine(item.At, Node, Events, subject + item.Message);
        return LogExcerpt.Of(query.Take(lines.Where(query.Matches)), key, events[^1].At.UtcTicks);
    }

    private IEnumerable<LogFile> Files()
    {
        var isJob = Find("etcd")?.Resources is [{ Type: JobRoles.ResourceType }];
        return keeper.List().Select(name => LogFile.Parse(name, hasJobNamedEtcd: isJob));
    }

    private IEnumerable<(string Source, string Unit)> UnitsOf(string? role)
    {
        if (!Systemd.IsRunning)
            return [];
        if (role is null)
            return isInstalled ? [("agent", "holdfast.service")] : [];
        return (Find(role)?.Resources ?? [])
            .Where(resource => resource.Type == "service")
            .Select(resource => (resource.Name.Value, ServiceUnit.NameOf(resource.Text("service")!)!));
    }

    private RoleSpec? Find(string role) => view()?.Roles.GetValueOrDefault(new(role)).Value;
}
