using System.Net.Sockets;
using System.Security.Authentication;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Helpers.Syncs;
using Holdfast.Protection.Reporting;
using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Locking;
using Holdfast.Sync.Model;
using Holdfast.Sync.Remote;
using SyncOperation = Holdfast.Contracts.Helpers.Syncs.SyncOperation;

namespace Holdfast.Workers.Jobs;

/// <summary>
/// Serves one endpoint of a sync, as the endpoint's account. It dials whichever session the agent names, and keeps its
/// index and watcher open between sessions.
/// </summary>
internal sealed class EndpointWorker(AgentConnection agent, PinnedTls tls, TextWriter log, TimeProvider time)
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan RedialDelay = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ReopenDelay = TimeSpan.FromSeconds(5);

    private readonly Latest<object> _rescans = new();
    private EndpointReport _report = new(tls.Fingerprint);

    private EndpointConfig Config => agent.Endpoint.Value;

    public static async Task RunAsync(WorkerEnvironment environment, CancellationToken stop)
    {
        var agent = new AgentConnection(environment.Variable(SyncAgentLink.SocketVariable), environment.Time);
        using var tls = new PinnedTls();
        var worker = new EndpointWorker(agent, tls, TextWriter.Synchronized(environment.Error), environment.Time);
        await agent.RunAsync(worker.RunAsync, worker.HandleAsync, stop);
    }

    private async Task RunAsync(CancellationToken stop)
    {
        agent.Link.Report(_report);
        await agent.Endpoint.WaitAsync(_ => true, stop);
        while (true)
        {
            var request = new object();
            _rescans.Set(request);
            try
            {
                using var disks = HoldDisks();
                await using var guard = await GuardLocksAsync(stop);
                await using var endpoint = new ResidentEndpoint(Options(), Config.Sync);
                Report(endpoint);
                await TaskRace.RunAsync(
                    [
                        over => FollowSessionAsync(new(endpoint, guard, disks), over),
                        over => _rescans.WaitAsync(latest => latest != request, over),
                    ],
                    stop
                );
            }
            catch (HoldfastException error)
            {
                // A missing disk's hint is about the placement of jobs.
                Report(error.Code == "worker.disk-missing" ? error.Message : $"{error.Message} {error.Hint}".TrimEnd());
                await Task.Delay(ReopenDelay, time, stop);
            }
        }
    }

    private async Task<SyncReply> HandleAsync(SyncRequest request, CancellationToken cancellationToken)
    {
        await agent.Endpoint.WaitAsync(_ => true, cancellationToken);
        if (request.Operation == SyncOperation.Rescan)
        {
            _rescans.Set(new()); // A reopened index has a gap in its journal, so it is scanned in full.
            return new();
        }

        using var disks = HoldDisks();
        await using var tree = new LocalEndpoint(Options());
        var versions = new VersionRequests(tree, Config.Endpoint, time);
        return request.Operation switch
        {
            SyncOperation.ListVersions => new() { Versions = await versions.ListAsync(request, cancellationToken) },
            SyncOperation.Undo => new() { Undo = await versions.UndoAsync(request, cancellationToken) },
            _ => throw AgentConnection.Unsupported(request),
        };
    }

    private async Task FollowSessionAsync(Tree tree, CancellationToken stop)
    {
        while (true)
        {
            var session = (await agent.Endpoint.WaitAsync(config => config.Session is not null, stop)).Session!;
            await TaskRace.RunAsync(
                [
                    over => ServeAsync(session, tree, over),
                    over => agent.Endpoint.WaitAsync(config => config.Session != session, over),
                ],
                stop
            );
            Report(tree.Endpoint);
        }
    }

    private async Task ServeAsync(SessionAddress session, Tree tree, CancellationToken stop)
    {
        var hasFailed = false;
        while (true)
        {
            var (stream, problem) = await DialAsync(session, stop);
            if (stream is null)
            {
                // The first failure usually means that the session has just ended.
                if (hasFailed)
                    Report(problem!);
                hasFailed = true;
                await Task.Delay(RetryDelay, time, stop);
                continue;
            }

            hasFailed = false;
            await using (stream)
            {
                // After a lazy unmount, a new connection would open the empty directory underneath.
                tree.Disks.EnsureInPlace();
                await using var connection = tree.Endpoint.Connect();
                var options = new ConnectionOptions { PeerName = "the session", Time = time };
                await TaskRace.RunAsync(
                    [
                        over => SyncServer.ServeAsync(connection, tree.Guard, stream, options, over),
                        over => ReportWhileServingAsync(tree.Endpoint, over),
                    ],
                    stop
                );
            }

            Report(tree.Endpoint);
            await Task.Delay(RedialDelay, time, stop);
        }
    }

    private async Task<(Stream? Stream, string? Problem)> DialAsync(SessionAddress session, CancellationToken stop)
    {
        using var timeout = new CancellationTokenSource(ConnectTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stop);
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(session.Host, session.Port, either.Token);
            var transport = new NetworkStream(socket, ownsSocket: true);
            return (await tls.ConnectAsync(transport, session.Fingerprint, either.Token), null);
        }
        catch (Exception error)
            when (error is SocketException or IOException or AuthenticationException or OperationCanceledException)
        {
            socket.Dispose();
            stop.ThrowIfCancellationRequested();
            var cause = error switch
            {
                OperationCanceledException => "it does not answer",
                AuthenticationException => "the TLS handshake failed",
                _ => error.Message.TrimEnd('.'),
            };
            return (null, $"{Config.Node} cannot reach the session on {session.Host}, port {session.Port}: {cause}");
        }
    }

    private HeldDisks HoldDisks() => HeldDisks.Take(Config.Disks, Config.Node);

    // Without locks, concurrent edits still keep both versions. So the sync goes on, and its status has a warning.
    private async Task<LockGuardProcess?> GuardLocksAsync(CancellationToken stop)
    {
        if (!Config.Spec.Locking || Config.IsTrial)
            return null;

        // A guard starts only once, so it waits for its directory.
        await using (var tree = new LocalEndpoint(Options()))
        {
            if (!(await tree.DescribeAsync(stop)).Exists)
                throw SyncErrors.RootUnavailable(Config.Path, "it does not exist");
        }

        _report = _report with { LockProblem = null };
        try
        {
            var options = new LockGuardOptions(Config.Path)
            {
                Excludes = Config.Spec.Exclude,
                Warn = Log,
                FindWriter = agent.Link.FindWriterAsync,
            };
            return await LockGuardProcess.StartAsync(options, stop);
        }
        catch (HoldfastException error)
        {
            Log($"warning: {error.Message} {error.Hint} [{error.Code}]");
            _report = _report with { LockProblem = $"{error.Message} {error.Hint}" };
            return null;
        }
    }

    private EndpointOptions Options() =>
        new()
        {
            Root = Config.Path,
            // A symlink would let its owner redirect the worker's account, and would hide a role's disk from the agent.
            NoSymlinksInRoot = true,
            Membership = Config.Spec.Endpoints.FirstOrDefault(one => one.Name == Config.Endpoint) is { } own
                ? new(own.Membership ?? "", own.Moves ?? 0)
                : null,
            Excludes = Config.Spec.Exclude,
            KeepVersionsDays = (int)Math.Ceiling(Config.Spec.KeepVersions.TotalDays),
            KeepVersionsSize = Config.Spec.KeepSize,
            DryRunOnly = Config.IsTrial,
            ChecksLocking = Config.IsTrial && Config.Spec.Locking,
            ChecksState = Config.IsTrial
                ? new(Config.Sync, ConnectionTest.IsWritten(Config.Spec, Config.Endpoint))
                : null,
            OnWarning = problem => Log($"warning: {problem.Message} [{problem.Code}]"),
            Time = time,
        };

    private async Task ReportWhileServingAsync(ResidentEndpoint endpoint, CancellationToken stop)
    {
        while (true)
        {
            Report(endpoint);
            await Task.Delay(ReportInterval, time, stop);
        }
    }

    private void Report(ResidentEndpoint endpoint)
    {
        _report = new(
            tls.Fingerprint,
            Math.Max(endpoint.StoredEpoch, _report.Epoch),
            Detection: endpoint.Detection is { } method ? Phrases.Word(method) : null,
            LockProblem: _report.LockProblem
        );
        agent.Link.Report(_report);
    }

    private void Report(string problem)
    {
        if (problem != _report.Problem)
            Log(problem);
        _report = _report with { Problem = problem };
        agent.Link.Report(_report);
    }

    private void Log(string text) => log.WriteLine($"{Phrases.Instant(time.GetUtcNow())} {NameText.ForPeople(text)}");

    private sealed record Tree(ResidentEndpoint Endpoint, LockGuardProcess? Guard, HeldDisks Disks);
}
