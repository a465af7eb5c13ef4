using System.Collections.Immutable;
using Holdfast.Agent.Jobs;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Cluster.Syncs;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Helpers.Syncs;
using Holdfast.Leash.Protocol;
using Holdfast.Linux.Accounts;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Syncs;

/// <summary>Keeps an endpoint's worker running, tells it where its session is, and publishes its fingerprint.</summary>
internal sealed class EndpointHost(SyncContext node, string id) : WorkerHost(node, id)
{
    private const int MaxFingerprintLength = 128;

    private static readonly TimeSpan PublishInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan MaxBackoff = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private Task _starting = Task.CompletedTask;
    private volatile string? _path;
    private Prepared? _prepared;
    private string? _crash;
    private TimeSpan _backoff;
    private long _startedAt;
    private long _exitedAt;
    private long _publishedAt;

    /// <summary>Stops the worker if it may hold a disk that is about to be unmounted.</summary>
    public async Task MakeRoomAsync(string folder, CancellationToken cancellationToken)
    {
        // A start either sees that the disk is leaving, or is waited for here.
        Task starting;
        lock (_gate)
            starting = _starting;
        if (_path is not { } path || !RoleDisks.Overlap(path, folder))
            return;
        await Task.WhenAny(starting).WaitAsync(cancellationToken);
        await Unit.StopAsync(cancellationToken);
        Changed.Set();
    }

    protected override bool IsWanted(SyncInstance sync) =>
        Find(sync) is { } endpoint && sync.Locate(endpoint) is { MayRun: true } location && location.Node == Node.Name;

    protected override async Task<TimeSpan> StepAsync(
        SyncInstance sync,
        long incarnation,
        CancellationToken cancellationToken
    )
    {
        var endpoint = Find(sync)!;
        var obstacle = await EnsureRunningAsync(sync, endpoint, incarnation, cancellationToken);
        var record = new EndpointRecord(Node.Name, incarnation, sync.Digest, Problem: obstacle);
        if (obstacle is null)
        {
            var socket = Listen(_prepared!.Account);
            socket.Configure(_ => new() { EndpointConfig = ConfigOf(sync, endpoint, _prepared.Disks) });
            if (socket.Latest is not ({ EndpointReport: { Fingerprint.Length: <= MaxFingerprintLength } report }, true))
                return Idle;
            record = record with
            {
                Fingerprint = report.Fingerprint,
                Epoch = report.Epoch is >= 0 and < long.MaxValue / 2 ? report.Epoch : 0,
                Problem = report.Problem is null ? null : SessionRecords.Shorten(report.Problem),
                Detection = report.Detection is null ? null : SessionRecords.Shorten(report.Detection),
                LockProblem = report.LockProblem is null ? null : SessionRecords.Shorten(report.LockProblem),
            };
        }

        var stored = sync.View.SyncEndpoints.GetValueOrDefault(Id);
        if (record == stored.Value)
            return obstacle is null ? Idle : RetryDelay;
        if (Node.Time.GetElapsedTime(_publishedAt) >= PublishInterval)
        {
            _publishedAt = Node.Time.GetTimestamp();
            var key = RegistryKeys.SyncEndpoints + Id;
            var value = RegistryJson.Encode(record, RegistryJson.Default.EndpointRecord);
            var isStored = await CommitAsync(new([new(key, stored.Revision)], [new(key, value)]), cancellationToken);
            if (isStored && obstacle is not null && obstacle != stored.Value?.Problem && !IsTrial)
            {
                var message = $"Endpoint {endpoint.Name} of sync {sync.Name} is unavailable: {obstacle}.";
                Node.Journal.Add("sync.endpoint-unavailable", message, sync.Name.Value);
            }
        }

        return PublishInterval;
    }

    private SyncEndpointSpec? Find(SyncInstance sync) =>
        sync.Spec.Endpoints.FirstOrDefault(endpoint => sync.IdOf(endpoint) == Id);

    private EndpointConfig ConfigOf(SyncInstance sync, SyncEndpointSpec endpoint, ImmutableArray<NeededDisk> disks) =>
        new(
            sync.Name.Value,
            endpoint.Name,
            Node.Name.Value,
            endpoint.Path,
            sync.Spec,
            IsTrial,
            disks,
            sync.LiveSession is { } session
                ? new(sync.View.Nodes[session.Node].Value.Address, session.Report.Port, session.Report.Fingerprint)
                : null
        );

    /// <summary>Returns why the worker is not running, or null.</summary>
    private async Task<string?> EnsureRunningAsync(
        SyncInstance sync,
        SyncEndpointSpec endpoint,
        long incarnation,
        CancellationToken cancellationToken
    )
    {
        var isRunning = Unit.WasStarted(sync.Digest, incarnation) && Unit.ExitCode is null;
        if (isRunning && _prepared is not null)
            return null;
        if (!isRunning)
        {
            if (Unit.ExitCode is { } code)
                NoteExit(code);
            await Unit.StopAsync(cancellationToken);
            if (Node.Time.GetElapsedTime(_exitedAt) < _backoff)
                return _crash;
        }

        (_prepared, _path) = (null, endpoint.Path);
        var user = endpoint.User ?? sync.Spec.User ?? RunAs.DefaultUser;
        if (Account.Find(user) is not { } account)
            return $"there is no account {user} on {Node.Name}";
        var disks = await DisksOfJob.FindAsync(
            sync.View,
            [endpoint.Path],
            role => role.Name == endpoint.Role,
            Node.Name,
            cancellationToken
        );
        if (disks.FirstOrDefault(disk => disk.Device is null) is { } missing)
            return $"the disk of role {missing.Role} is not mounted on {missing.Folder} of {Node.Name}";
        if (!isRunning && await StartAsync(account, sync.Digest, incarnation, cancellationToken) is { } problem)
            return problem;
        _prepared = new(account, disks);
        return null;
    }

    private async Task<string?> StartAsync(
        Account account,
        string tag,
        long incarnation,
        CancellationToken cancellationToken
    )
    {
        // A new socket, so that no report of the previous worker is published under the new digest.
        Socket?.Dispose();
        Listen(account);
        lock (_gate)
        {
            if (Node.Leaving.Overlap(_path!))
                return $"its disk on {Node.Name} is being unmounted";
            const string Kind = SyncAgentLink.EndpointWorker;
            _starting = Unit.StartAsync(Kind, account.Name, SocketPath, LogFile, tag, incarnation, cancellationToken);
        }

        try
        {
            await _starting;
            _startedAt = Node.Time.GetTimestamp();
            return null;
        }
        catch (LeashRefusedException refusal)
        {
            return $"its worker could not be started on {Node.Name}: {refusal.Message.TrimEnd('.')}";
        }
    }

    private void NoteExit(int code)
    {
        var ranLong = Node.Time.GetElapsedTime(_startedAt) > MaxBackoff;
        _backoff = ranLong
            ? TimeSpan.Zero
            : TimeSpan.FromTicks(Math.Clamp(_backoff.Ticks * 2, RetryDelay.Ticks / 2, MaxBackoff.Ticks));
        _exitedAt = Node.Time.GetTimestamp();
        _crash = $"its worker on {Node.Name} exited with code {code} and will be restarted; see {LogFile}";
    }

    private sealed record Prepared(Account Account, ImmutableArray<NeededDisk> Disks);
}
