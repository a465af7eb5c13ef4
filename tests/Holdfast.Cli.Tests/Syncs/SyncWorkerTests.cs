using System.Diagnostics.CodeAnalysis;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Syncs;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Helpers.Syncs;
using Holdfast.Sync.Reconciling;
using Holdfast.Sync.Sessions;
using Holdfast.Workers.Jobs;

namespace Holdfast.Cli.Tests.Syncs;

/// <summary>Scheduled runs of a mirror between real workers, over TLS on loopback.</summary>
[Tier(Tier.Quick), Area(Area.Sync)]
[SuppressMessage("Design", "CA1001", Justification = "xunit calls DisposeAsync.")]
public sealed class SyncWorkerTests : IAsyncLifetime
{
    private readonly TempDirectory _root = new("hf-sync-");
    private readonly List<SyncWorkerUnderTest> _workers = [];
    private readonly Dictionary<string, SyncWorkerUnderTest> _endpoints = [];
    private NeededDisk[] _disksOfCopy = [];
    private bool _isLocking;

    private SyncSpec Spec =>
        new()
        {
            Mode = SyncMode.Mirror,
            Locking = _isLocking,
            Endpoints = [new("source", In("source")), new("copy", In("copy"))],
        };

    public Task InitializeAsync()
    {
        foreach (var endpoint in Spec.Endpoints)
        {
            Directory.CreateDirectory(endpoint.Path);
            _endpoints[endpoint.Name] = Start(SyncAgentLink.EndpointWorker);
        }

        return File.WriteAllTextAsync(In("source/file"), "one");
    }

    public async Task DisposeAsync()
    {
        foreach (var worker in _workers)
            await worker.DisposeAsync();
        _root.Dispose();
    }

    [Fact]
    public async Task A_session_with_an_older_epoch_writes_nothing_until_its_agent_raises_it()
    {
        Assert.True((await RunAsync(epoch: 7)).Completed);
        await File.WriteAllTextAsync(In("source/file"), "two");
        foreach (var name in _endpoints.Keys.ToList())
        {
            // As in a rebuilt cluster, the workers know the epoch only from their trees.
            _workers.Remove(_endpoints[name]);
            await _endpoints[name].DisposeAsync();
            _endpoints[name] = Start(SyncAgentLink.EndpointWorker);
        }

        var (stale, config) = await StartSessionAsync(epoch: 6);

        await stale.SessionAsync(report =>
            report.Reason?.Contains("[sync.stale-epoch]", StringComparison.Ordinal) == true
        );
        await await Task.WhenAny(_endpoints.Values.Select(worker => worker.EndpointAsync(report => report.Epoch == 7)));
        Assert.Equal("one", await File.ReadAllTextAsync(In("copy/file")));
        await stale.ConfigureAsync(config with { Epoch = 8 });
        Assert.Equal("1 change applied", (await stale.ResultAsync()).Reason);
        Assert.Equal("two", await File.ReadAllTextAsync(In("copy/file")));
    }

    [Fact]
    public async Task A_run_that_the_brake_holds_fails_and_only_a_confirmation_of_that_hold_releases_it()
    {
        await RunAsync(epoch: 1);
        File.Delete(In("source/file"));

        var (second, _) = await StartSessionAsync(epoch: 2);
        var result = await second.ResultAsync();
        var held = (await second.SessionAsync(report => report.Held is not null)).Held!;

        Assert.Equal((false, ErrorClass.Permanent), (result.Completed, result.Error));
        Assert.Contains("holdfast sync confirm docs", result.Reason, StringComparison.Ordinal);
        Assert.False((await RunAsync(epoch: 3, held, new("another", Confirmed: true))).Completed);
        Assert.True(File.Exists(In("copy/file")));

        var (last, _) = await StartSessionAsync(epoch: 4, held, new(held.Id, Confirmed: true));
        Assert.True((await last.ResultAsync()).Completed);
        await last.SessionAsync(report => report.Released == held.Id);
        Assert.False(File.Exists(In("copy/file")));
    }

    [Fact]
    public void The_hold_of_a_replaced_root_offers_no_rejection()
    {
        var hold = new SyncHold
        {
            Id = "1",
            Reason = HoldReason.ReplacedRoot,
            Source = "source",
            Destination = "copy",
            Deletions = 0,
            Overwrites = 0,
            Files = 1,
            Examples = [],
            Since = default,
        };
        var report = new SessionReport
        {
            Fingerprint = "",
            Port = 0,
            Held = SessionMapping.HeldOf(hold),
        };

        Assert.False(report.Held!.CanReject);
        Assert.DoesNotContain("reject", SessionWorker.ResultOf("docs", report).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_missing_directory_is_waited_for_and_never_created()
    {
        Directory.Delete(In("copy"));

        var (session, _) = await StartSessionAsync(epoch: 1);

        var waiting = await session.SessionAsync(report =>
            report.Reason?.Contains(In("copy"), StringComparison.Ordinal) == true
        );
        Assert.Equal(SessionPhase.Waiting, waiting.Phase);
        Assert.False(Directory.Exists(In("copy")));
        Directory.CreateDirectory(In("copy"));
        Assert.True((await session.ResultAsync()).Completed);
        Assert.True(File.Exists(In("copy/file")));
    }

    [Fact]
    public async Task The_mount_point_of_a_missing_disk_is_not_written_to()
    {
        _disksOfCopy = [new("files", In("copy"), "999:999")];

        await StartSessionAsync(epoch: 1);

        var report = await _endpoints["copy"].EndpointAsync(report => report.Problem is not null);
        Assert.StartsWith("The disk of files is not mounted", report.Problem, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFileSystemEntries(In("copy")));
    }

    [Fact]
    public async Task A_directory_that_was_replaced_by_a_symlink_is_not_followed()
    {
        Directory.Move(In("copy"), In("private"));
        File.CreateSymbolicLink(In("copy"), In("private"));

        var (session, _) = await StartSessionAsync(epoch: 1);

        await session.SessionAsync(report => report.Reason?.Contains("symlink", StringComparison.Ordinal) == true);
        Assert.Empty(Directory.GetFileSystemEntries(In("private")));
    }

    [Fact]
    public async Task Locking_waits_for_its_directory_and_the_status_names_what_prevents_it()
    {
        (_isLocking, var endpoint) = (true, _endpoints["copy"]);
        await endpoint.ConfigureAsync(new EndpointConfig("docs", "copy", "a", In("absent"), Spec, false, [], null));
        var session = Start(SyncSpec.JobKind);
        SessionPeer[] peers = [new("source", "a", null, null, "No fanotify."), new("copy", "b", null, null)];
        await session.ConfigureAsync(new SessionConfig("docs", Spec, "127.0.0.1", Epoch: 1, peers));

        await endpoint.EndpointAsync(report => report.Problem?.Contains("not exist", StringComparison.Ordinal) == true);
        var warning = Assert.Single((await session.SessionAsync(report => report.Failures.Count > 0)).Failures);
        Assert.Equal(("sync.locking-unavailable", "No fanotify."), (warning.Code, warning.Message));
    }

    [Fact]
    public async Task A_run_that_only_waits_for_an_endpoint_fails_so_that_later_runs_can_start()
    {
        await using var session = new SyncWorkerUnderTest(SyncSpec.JobKind, _root.Path, new FastClock());
        SessionPeer[] peers = [new("source", "a", null, "node a is down"), new("copy", "b", null, "node b is down")];

        await session.ConfigureAsync(new SessionConfig("docs", Spec, "127.0.0.1", Epoch: 1, peers));

        var result = await session.ResultAsync();
        Assert.Equal((false, ErrorClass.Transient), (result.Completed, result.Error));
        Assert.Contains("15m: endpoint source: node a is down", result.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_run_that_left_paths_behind_fails_and_names_one()
    {
        var report = new SessionReport
        {
            Fingerprint = "",
            Port = 0,
            FailedPaths = 2,
            Failures = [new("a/b", "copy", "sync.unreadable", "Permission denied.", DateTimeOffset.UnixEpoch)],
        };

        var result = SessionWorker.ResultOf("docs", report);

        Assert.False(result.Completed);
        Assert.Contains("2 paths not synced. copy: a/b: Permission denied", result.Reason, StringComparison.Ordinal);
    }

    private string In(string path) => Path.Join(_root.Path, path);

    private SyncWorkerUnderTest Start(string kind)
    {
        _workers.Add(new(kind, _root.Path));
        return _workers[^1];
    }

    private async Task<WorkerMessage.Result> RunAsync(
        long epoch,
        HeldChange? held = null,
        BrakeDecision? decision = null
    ) => await (await StartSessionAsync(epoch, held, decision)).Session.ResultAsync();

    /// <summary>Introduces a new session and the endpoints to each other, as their agents would.</summary>
    private async Task<(SyncWorkerUnderTest Session, SessionConfig Config)> StartSessionAsync(
        long epoch,
        HeldChange? held = null,
        BrakeDecision? decision = null
    )
    {
        List<SessionPeer> peers = [];
        foreach (var (name, endpoint) in _endpoints)
            peers.Add(new(name, "a", (await endpoint.EndpointAsync(_ => true)).Fingerprint, null));
        var config = new SessionConfig("docs", Spec, "127.0.0.1", epoch, peers, null, held, decision);
        var session = Start(SyncSpec.JobKind);
        await session.ConfigureAsync(config);
        var report = await session.SessionAsync(_ => true);
        var address = new SessionAddress("127.0.0.1", report.Port, report.Fingerprint);
        foreach (var (name, endpoint) in _endpoints)
        {
            var disks = name == "copy" ? _disksOfCopy : [];
            await endpoint.ConfigureAsync(new EndpointConfig("docs", name, "a", In(name), Spec, false, disks, address));
        }

        return (session, config);
    }

    /// <summary>Measures an hour for each second. Its timers run at normal speed.</summary>
    private sealed class FastClock : TimeProvider
    {
        public override long TimestampFrequency => base.TimestampFrequency / 3600;
    }
}
