using Holdfast.Cluster.Syncs;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Helpers.Syncs;
using Holdfast.Contracts.Syncs;
using Holdfast.Sync.Model;
using Holdfast.Sync.Sessions;
using SyncOperation = Holdfast.Contracts.Helpers.Syncs.SyncOperation;
using SyncPreview = Holdfast.Contracts.Syncs.SyncPreview;

namespace Holdfast.Workers.Jobs;

/// <summary>The temporary session of Test Connection or a preview. It writes nothing at any endpoint.</summary>
internal sealed class TrialWorker(AgentConnection agent, TimeProvider time)
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan PlanLimit = TimeSpan.FromSeconds(5);

    private readonly Latest<EndpointListener> _listener = new();

    public static Task RunAsync(WorkerEnvironment environment, CancellationToken stop)
    {
        var agent = new AgentConnection(environment.Variable(SyncAgentLink.SocketVariable), environment.Time);
        var worker = new TrialWorker(agent, environment.Time);
        return agent.RunAsync(worker.ListenAsync, worker.HandleAsync, stop);
    }

    private async Task ListenAsync(CancellationToken stop)
    {
        await agent.Session.WaitAsync(_ => true, stop);
        using var listener = new EndpointListener(agent.Session, time);
        _listener.Set(listener);
        agent.Link.Report(new SessionReport { Fingerprint = listener.Fingerprint, Port = listener.Port });
        await listener.RunAsync(stop);
    }

    private async Task<SyncReply> HandleAsync(SyncRequest request, CancellationToken cancellationToken)
    {
        await _listener.WaitAsync(_ => true, cancellationToken);
        return request.Operation switch
        {
            SyncOperation.Test => new() { Test = await TestAsync(cancellationToken) },
            SyncOperation.Preview => new() { Preview = await PreviewAsync(request.Limit, cancellationToken) },
            _ => throw AgentConnection.Unsupported(request),
        };
    }

    private async Task<SyncTestResult> TestAsync(CancellationToken cancellationToken)
    {
        var result = await ConnectionTest.RunAsync(agent.Session.Value, ConnectAsync, cancellationToken);
        if (!result.Passed)
            return result;
        var (endpoint, check) = await CheckPlanAsync(cancellationToken);
        return SyncTestResult.Of([
            .. result.Endpoints.Select(test =>
                test.Endpoint == endpoint ? test with { Checks = [.. test.Checks, check] } : test
            ),
        ]);
    }

    /// <summary>Asks the brake about the next run. A test does not wait for the scan of a large tree.</summary>
    private async Task<(string Endpoint, SyncCheck Check)> CheckPlanAsync(CancellationToken cancellationToken)
    {
        const string Name = SyncCheck.Data;
        var (sync, first) = (agent.Session.Value.Sync, agent.Session.Value.Peers[0].Name);
        using var timeout = new CancellationTokenSource(PlanLimit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            if ((await PreviewAsync(0, either.Token)).Held is not { } held)
                return (first, new(Name, true, "The brake would hold no changes."));
            var next = $"Once the sync holds: {held.NextStep(sync)}.";
            return (held.Source, new(Name, false, $"The brake would hold the sync. {held.Message} {next}"));
        }
        catch (Exception error)
            when (error is HoldfastException or OperationCanceledException && !cancellationToken.IsCancellationRequested
            )
        {
            const string TooLarge =
                "The files were not compared, because that takes long. 'holdfast sync preview' compares them.";
            return timeout.IsCancellationRequested
                ? (first, new(Name, true, TooLarge))
                : (first, new(Name, false, $"The files cannot be compared. {error.Message}"));
        }
    }

    private async Task<SyncPreview> PreviewAsync(int limit, CancellationToken cancellationToken)
    {
        var session = new SyncSession(SessionMapping.OptionsOf(agent.Session.Value, ConnectToExistingAsync, time));
        var (actions, totals, hold, failures) = await session.PreviewAsync(limit, cancellationToken);
        Dictionary<SyncActionKind, long> counts = new()
        {
            [SyncActionKind.Create] = totals.Created,
            [SyncActionKind.Update] = totals.Updated,
            [SyncActionKind.Metadata] = totals.MetadataChanged,
            [SyncActionKind.Rename] = totals.Renamed,
            [SyncActionKind.Delete] = totals.Deleted,
            [SyncActionKind.Conflict] = totals.Conflicts,
            [SyncActionKind.Skip] = totals.Skipped,
        };
        return new(
            counts.Values.Sum(),
            counts.Where(count => count.Value > 0).ToDictionary(count => Phrases.Word(count.Key), count => count.Value),
            totals.FileBytes,
            [
                .. actions.Select(action => new SyncPlannedChange(
                    Phrases.Word(action.Kind),
                    action.Endpoint,
                    action.Path.ToString(),
                    action.Size,
                    action.Kind == SyncActionKind.Rename ? action.OtherPath?.ToString() : null
                )),
            ],
            [.. failures.Select(SessionMapping.InfoOf)],
            SessionMapping.HeldOf(hold),
            session.Status.FailedPaths,
            session.Status.Warnings
        );
    }

    // The endpoint's own error has only the path, which all endpoints may have in common.
    private async Task<ISyncEndpoint> ConnectToExistingAsync(string name, CancellationToken cancellationToken)
    {
        var endpoint = await ConnectAsync(name, cancellationToken);
        try
        {
            var found = await endpoint.DescribeAsync(cancellationToken);
            var cause = $"{found.Root} does not exist on {found.HostName}";
            if (!found.Exists)
                throw Unreachable(name, cause, "Create it, or mount its file system.");
            return found.StateProblem is { } problem
                ? throw Unreachable(name, "its account cannot open the sync's state", problem)
                : endpoint;
        }
        catch
        {
            await endpoint.DisposeAsync();
            throw;
        }
    }

    private async Task<ISyncEndpoint> ConnectAsync(string name, CancellationToken cancellationToken)
    {
        var config = agent.Session.Value;
        var peer = config.Peers.Single(peer => peer.Name == name);
        if (peer.Fingerprint is null)
            throw Unreachable(name, peer.WaitReason ?? "its worker has not started", "Check its node, role and user.");

        using var timeout = new CancellationTokenSource(ConnectTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return await _listener.Value.ConnectAsync(name, either.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw Unreachable(
                name,
                agent.Session.Value.Peers.Single(latest => latest.Name == name).WaitReason
                    ?? $"{peer.Node} did not connect to {config.ListenAddress}, TCP port {_listener.Value.Port}",
                $"Allow TCP ports {SyncSpec.FirstPort} to {SyncSpec.LastPort} in the firewall."
            );
        }
    }

    private static HoldfastException Unreachable(string name, string cause, string hint) =>
        new(
            ErrorKind.Unavailable,
            "sync.endpoint-unavailable",
            $"Endpoint {name} is unavailable: {cause.TrimEnd('.')}.",
            hint
        );
}
