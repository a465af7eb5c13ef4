using System.Collections.Concurrent;
using System.Collections.Immutable;
using Dapper;
using Holdfast.Cluster.Nodes;
using Holdfast.Contracts;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Collecting;
using Holdfast.Management.Hosting;
using Holdfast.Management.Link;
using Holdfast.Management.Repository;
using Holdfast.Management.Repository.Queries;
using Holdfast.Management.Repository.Tables;
using Microsoft.Extensions.Logging;

namespace Holdfast.Management.History;

/// <summary>
/// Carries out a pending move, and merges history from elsewhere into the database in use. One rule does both, so the
/// database never changes under a merge. Each round starts from stored state, so the next owner resumes the work.
/// </summary>
internal sealed partial class HistoryKeeper(
    AgentLink agent,
    Documents documents,
    HistoryConnection connection,
    ClusterFollower follower,
    Collector collector,
    StoreBackfill backfill,
    ManagementOptions options,
    TimeProvider time,
    ILogger<HistoryKeeper> logger
)
{
    private const string DatabaseLost = "history.database-lost";
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan IdleInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RecheckInterval = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan LossesShown = TimeSpan.FromDays(7);
    private readonly ConcurrentDictionary<string, Attempt> _attempts = new(StringComparer.Ordinal);
    private readonly FileImporter _importer = new(
        new AgentHistoryFiles(agent),
        connection.Repository,
        ManagementRole.HistoryIn(options.StateDirectory) + ".import",
        time
    );
    private List<EventRow> _losses = [];
    private Dictionary<string, ImportRow>? _imports;
    private Dictionary<string, DateTimeOffset> _collected = [];
    private (RepositoryState? State, string Down) _backfilled;

    /// <summary>Gets how often <see cref="Retry"/> was called.</summary>
    public int Retries { get; private set; }

    /// <summary>Gets a number that grows whenever a task has another problem, or no longer any.</summary>
    public int Version { get; private set; }

    private RepositoryDatabase Repository => connection.Repository;

    private ImmutableSortedDictionary<string, FileUse> FileUses =>
        documents.Find(FileUse.Document, HistoryJson.Default.FileUses)
        ?? ImmutableSortedDictionary<string, FileUse>.Empty;

    private string[] WereDown => documents.Find(EvictedHistory.Document, HistoryJson.Default.NodeNames) ?? [];

    public HistoryStatus Report(ClusterStatus cluster)
    {
        var (location, uses, standings) = (connection.Location, FileUses, collector.Standings);
        return HistoryReport.Of(
            new()
            {
                Node = options.Node,
                Path = ManagementRole.HistoryIn(options.StateDirectory),
                IsExternal = connection.IsExternal,
                Database = connection.Database,
                HasStandby = connection.HasStandby,
                IsAvailable = Repository.State.IsUp,
                Losses = [.. _losses, .. FindEvicted(cluster).Select(evicted => evicted.Loss).OfType<EventRow>()],
                MovingTo = location.Target,
                MoveProblem = ProblemOf($"target:{location.Target}"),
                Former = [.. location.Former.Select(role => (role, ProblemOf($"former:{role}")))],
                Nodes =
                [
                    .. cluster
                        .Nodes.Where(node => node.Kind != NodeKind.Client && node.Intent != NodeIntent.Evicted)
                        .Select(node => new NodeHistory(node.Name, node.Kind == NodeKind.Member, node.State == "up")
                        {
                            Journal = standings.GetValueOrDefault(node.Name),
                            Collected = _collected.TryGetValue(node.Name, out var at) ? at : null,
                            FileUse = uses.GetValueOrDefault(node.Name),
                            Import = _imports?.GetValueOrDefault(node.Name),
                            IsFileChecked = _attempts.ContainsKey($"file:{node.Name}"),
                            FileProblem = ProblemOf($"file:{node.Name}"),
                        }),
                ],
            }
        );
    }

    /// <summary>Retries at once whatever failed, and checks every node's file again.</summary>
    public void Retry()
    {
        _attempts.Clear();
        Retries++;
    }

    /// <summary>Runs one round, and returns when the next is due.</summary>
    public async Task<TimeSpan> RunAsync(CancellationToken cancellationToken)
    {
        await AttemptAsync("round", () => RunRoundAsync(cancellationToken), TimeSpan.Zero);
        var isAtRest =
            Repository.State.IsUp
            && !collector.IsPaused
            && connection.Location is { Target: null } location
            && location.Former.All(role => role == connection.Database)
            && _attempts.Values.All(attempt => attempt.Problem is null || attempt.Pause == RecheckInterval);

        // A database role's credentials and synchronous standby are not in the view.
        return !isAtRest ? Interval
            : connection.Database is null ? IdleInterval
            : RetryInterval;
    }

    private async Task RunRoundAsync(CancellationToken cancellationToken)
    {
        if (connection.IsExternal && connection.Location is not { Database: null, Target: null })
            await connection.ChangeAsync(location => location.SwitchedTo(null), null, cancellationToken);
        if (connection.Location.Target is { } target)
            await AttemptAsync($"target:{target}", () => MoveAsync(target, cancellationToken), TimeSpan.Zero);
        if (connection.Wanted is var wanted && wanted != connection.Database)
        {
            collector.Pause();
            (_imports, _collected) = (null, []);
            _attempts.Clear();
            await connection.SwitchAsync(wanted);
        }

        await connection.RefreshAsync(cancellationToken);
        if (follower.Status is not { } cluster)
            return;
        await AttemptAsync("down", () => RecordDownAsync(cluster, cancellationToken), TimeSpan.Zero);
        if (!Repository.State.IsUp)
            return;

        await AttemptAsync("uses", () => RecordFileUseAsync(cancellationToken), TimeSpan.Zero);
        await ReadProgressAsync(cancellationToken);
        foreach (var role in connection.Location.Former.Where(role => role != connection.Database))
            await AttemptAsync($"former:{role}", () => MergeFormerAsync(role, cancellationToken), TimeSpan.Zero);
        if (!connection.IsLocal)
            await ImportAsync(options.Node, cancellationToken);

        // The collector waits for the previous database's positions. Otherwise it would report as lost what the journals
        // have dropped and that database still has.
        if (collector.IsPaused && Repository.State.IsUp)
            collector.Resume();
        var members = cluster.Nodes.Where(node => node.Kind == NodeKind.Member && node.Name != options.Node).ToList();
        await AttemptAsync("backfill", () => BackfillAsync(members, cancellationToken), TimeSpan.Zero);
        foreach (var node in members.Where(node => node.State == "up"))
            await ImportAsync(node.Name, cancellationToken);
        await AttemptAsync("evicted", () => RecordEvictedAsync(cluster, cancellationToken), TimeSpan.Zero);
    }

    // A former database may still hold what an evicted node had.
    private List<(string Node, EventRow? Loss)> FindEvicted(ClusterStatus cluster) =>
        _imports is { } imports && connection.Location.Former.All(role => role == connection.Database)
            ?
            [
                .. new EvictedHistory(FileUses, WereDown, imports, _collected) { Recorded = _losses }.Find(
                    cluster.Nodes.Select(node => node.Name),
                    time.GetUtcNow()
                ),
            ]
            : [];

    private async Task RecordDownAsync(ClusterStatus cluster, CancellationToken cancellationToken)
    {
        // Without the store, every node looks down.
        if (cluster.Store != "no-quorum")
            await SaveDownAsync(EvictedHistory.UpdateDown(WereDown, cluster.Nodes), cancellationToken);
    }

    private async Task SaveDownAsync(string[] nodes, CancellationToken cancellationToken)
    {
        if (!nodes.SequenceEqual(WereDown))
            await documents.ChangeAsync(
                EvictedHistory.Document,
                HistoryJson.Default.NodeNames,
                _ => nodes,
                null,
                cancellationToken
            );
    }

    private async Task RecordEvictedAsync(ClusterStatus cluster, CancellationToken cancellationToken)
    {
        foreach (var (node, loss) in FindEvicted(cluster))
        {
            if (loss is not null)
                await RecordLossAsync(loss, cancellationToken);
            await documents.ChangeAsync(
                FileUse.Document,
                HistoryJson.Default.FileUses,
                uses => uses?.Remove(node),
                null,
                cancellationToken
            );
            await SaveDownAsync([.. WereDown.Where(other => other != node)], cancellationToken);
        }
    }

    private async Task RecordLossAsync(EventRow loss, CancellationToken cancellationToken)
    {
        await Repository.WriteAsync(transaction => EventsTable.AddAsync(transaction, loss), cancellationToken);
        await ReadProgressAsync(cancellationToken);
    }

    private async Task MoveAsync(string role, CancellationToken cancellationToken)
    {
        await agent.CallAsync(HistoryStorageApi.CreateAccount.At(role), cancellationToken);
        await using var verified = await connection.OpenAsync(role, cancellationToken);
        await connection.ChangeAsync(
            location => location.Target == role ? location.SwitchedTo(role) : location,
            null,
            cancellationToken
        );
    }

    private async Task MergeFormerAsync(string role, CancellationToken cancellationToken)
    {
        try
        {
            await using var source = await connection.OpenAsync(role, cancellationToken);
            await new HistoryMerge(source, Repository).RunAsync(cancellationToken);
        }
        catch (HoldfastException error) when (error.Code == "history.no-database")
        {
            var message = $"Database role {role} was deleted before its history was copied.";
            var lost = new EventRow(0, time.GetUtcNow(), options.Node, DatabaseLost, role, null, null, message, null);
            if (!_losses.Exists(known => known.Kind == DatabaseLost && known.Role == role))
                await RecordLossAsync(lost, cancellationToken);
        }

        await connection.ChangeAsync(
            location => location with { Former = [.. location.Former.Where(name => name != role)] },
            null,
            cancellationToken
        );
    }

    private Task ImportAsync(string node, CancellationToken cancellationToken) =>
        AttemptAsync(
            $"file:{node}",
            async () =>
            {
                await _importer.ImportAsync(node, FileUses.GetValueOrDefault(node)?.Epoch, cancellationToken);
                await ReadProgressAsync(cancellationToken);
            },
            RecheckInterval
        );

    private async Task RecordFileUseAsync(CancellationToken cancellationToken)
    {
        var current = connection.IsLocal
            ? new FileUse($"{options.Epoch}", Stamp.From(Repository.Identity!.Value), null)
            : null;
        var before = FileUses;
        var (node, path) = (options.Node, ManagementRole.HistoryIn(options.StateDirectory));
        if (
            current is not null
            && before.GetValueOrDefault(node)?.DescribeReplacement(current, path, node) is { } message
            && !_losses.Exists(known => known.Message == message)
        )
        {
            EventRow loss = new(0, time.GetUtcNow(), node, FileImporter.FileLost, null, null, null, message, null);
            await RecordLossAsync(loss, cancellationToken);
        }

        var after = FileUse.Update(before, options.Node, current, time.GetUtcNow());
        if (!after.SequenceEqual(before))
            await documents.ChangeAsync(
                FileUse.Document,
                HistoryJson.Default.FileUses,
                _ => after,
                null,
                cancellationToken
            );
    }

    private async Task BackfillAsync(List<NodeStatus> members, CancellationToken cancellationToken)
    {
        var down = string.Join(',', members.Where(node => node.State != "up").Select(node => node.Name));
        var state = Repository.State;
        if (ReferenceEquals(state, _backfilled.State) && down == _backfilled.Down)
            return;
        await backfill.RestoreAlertsAsync(cancellationToken);
        if (down.Length > 0)
            await backfill.RestoreJournaledAsync(cancellationToken);
        _backfilled = (state, down);
    }

    private async Task ReadProgressAsync(CancellationToken cancellationToken)
    {
        List<EventRow> losses = [];
        foreach (var kind in (string[])[FileImporter.FileLost, DatabaseLost, EvictedHistory.NodeLost])
        {
            var recent = new EventsQuery(Kind: kind) { From = time.GetUtcNow() - LossesShown };
            losses.AddRange((await Repository.Events.ListAsync(recent, cancellationToken)).Items);
        }

        _losses = losses;
        _imports = await Repository.ReadAsync(ImportsTable.ListAsync, cancellationToken);
        var positions = await Repository.ReadAsync(
            database => database.QueryAsync<(string Node, long At)>("SELECT node, at FROM positions"),
            cancellationToken
        );
        _collected = positions.ToDictionary(row => row.Node, row => Stamp.From(row.At));
    }

    /// <summary>Runs a task if it is due, and remembers how it went. No failure ends the service.</summary>
    private async Task AttemptAsync(string task, Func<Task> run, TimeSpan repeatAfter)
    {
        var last = _attempts.GetValueOrDefault(task);
        if (last is not null && time.GetElapsedTime(last.Ended) < last.Pause)
            return;
        try
        {
            await run();
            _attempts[task] = new(time.GetTimestamp(), repeatAfter, null);
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            var pause = (error as HoldfastException)?.Code switch
            {
                FileImporter.Damaged => RecheckInterval,
                "repository.down" or "history.database-not-ready" => TimeSpan.Zero,
                _ => RetryInterval,
            };
            var problem = error is HoldfastException { Code: FileImporter.Damaged or FileImporter.NoSpace } fixable
                ? $"{fixable.Message} {fixable.Hint}"
                : error.Message;
            _attempts[task] = new(time.GetTimestamp(), pause, problem);
            if (last?.Problem != problem)
                Log.Failed(logger, task, problem);
        }

        if (last?.Problem != ProblemOf(task))
            Version++;
    }

    private string? ProblemOf(string task) => _attempts.GetValueOrDefault(task)?.Problem;

    private sealed record Attempt(long Ended, TimeSpan Pause, string? Problem);

    private static partial class Log // Event ids 6150-6169: moving and merging history.
    {
        [LoggerMessage(6150, LogLevel.Warning, "History task {Task} failed and will be retried: {Reason}")]
        public static partial void Failed(ILogger logger, string task, string reason);
    }
}
