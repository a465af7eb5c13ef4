using System.Diagnostics;
using Holdfast.Agent.Tests.Jobs;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Syncs;
using Holdfast.Contracts.Helpers.Syncs;
using Holdfast.Leash.Protocol;
using Holdfast.Store.Registry;
using static Holdfast.Agent.Tests.Syncs.SyncViews;

namespace Holdfast.Agent.Tests.Syncs;

[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class SyncHostTests
{
    private const string Unit = "@sync/docs.x";

    private static RegistryJson Json => RegistryJson.Default;

    [Fact]
    public async Task Workers_learn_each_others_keys_and_keep_running_through_an_agent_restart()
    {
        await using var world = await StartAsync();
        var start = await world.NextStartAsync();
        var (endpoint, session) = (world.Connect("docs.x"), world.Connect("docs"));

        Assert.Equal(0, (await session.ConfigAsync(_ => true)).SessionConfig!.Epoch);
        endpoint.Link.Report(new EndpointReport("x-key"));
        session.Link.Report(new SessionReport { Fingerprint = "session-key", Port = 7501 });
        var told = (
            await session.ConfigAsync(m => m.SessionConfig is { Epoch: > 0, Peers: [{ Fingerprint: "x-key" }, _] })
        ).SessionConfig!;
        var dial = (await endpoint.ConfigAsync(m => m.EndpointConfig!.Session is not null)).EndpointConfig!;

        Assert.Equal((Unit, Environment.UserName, "sync-endpoint"), (start.Unit, start.User, start.Command[^1]));
        Assert.Equal(new SessionAddress("a.test", 7501, "session-key"), dial.Session);
        Assert.Equal("role files does not exist", told.Peers[1].WaitReason);

        await world.StartAgentAsync(new HeldUnit(Unit, UnitKind.Process, "@sync", default, start.Tag, 1));

        Assert.Equal(told.Epoch, (await session.ConfigAsync(_ => true)).SessionConfig!.Epoch);
        Assert.Equal(dial.Session, (await endpoint.ConfigAsync(_ => true)).EndpointConfig!.Session);
        var refusal = await Assert.ThrowsAsync<HoldfastException>(() =>
            world.Hosts.RequestAsync("docs.x", new(SyncOperation.Undo, "file"), default)
        );
        Assert.Equal(("test.refused", "No file.", 1), (refusal.Code, refusal.Message, world.Starts));

        await session.DisposeAsync();
        await endpoint.ConfigAsync(m => m.EndpointConfig!.Session is null);
        var next = world.Connect("docs");
        Assert.Equal(0, (await next.ConfigAsync(_ => true)).SessionConfig!.Epoch);
        next.Link.Report(new SessionReport { Fingerprint = "next-key", Port = 7501 });
        await next.ConfigAsync(m => m.SessionConfig!.Epoch > told.Epoch);
    }

    [Fact]
    public async Task An_endpoint_is_restarted_after_a_crash_or_change_but_not_while_its_disk_leaves()
    {
        await using var world = await StartAsync();
        var first = await world.NextStartAsync();

        world.Hosts.OnExit(new(Unit, default, ProcessId: 1, ExitCode: 134));
        await world.NextStartAsync();
        await world.PutAsync(RegistryKeys.Role(Docs), Sync("/srv/other"), Json.RoleSpec);
        Assert.NotEqual(first.Tag, (await world.NextStartAsync()).Tag);

        using (world.Leaving.Add(Files, "/srv"))
        {
            var stops = 0;
            world.Leash.OnStop = () => Interlocked.Increment(ref stops);
            await world.Hosts.MakeRoomAsync("/elsewhere", default);
            Assert.Equal(0, stops);
            await world.Hosts.MakeRoomAsync("/srv", default);
            Assert.NotEqual(0, stops);
            await world.ViewAsync(view => Problem(view, "docs.x") == "its disk on a is being unmounted");
            Assert.Equal(3, world.Starts);
        }

        await world.NextStartAsync();
    }

    [Fact]
    public async Task A_node_that_missed_a_failover_does_not_count_its_old_session_again()
    {
        await using var world = await StartAsync();
        var old = world.Connect("docs");
        old.Link.Report(
            new SessionReport
            {
                Fingerprint = "old",
                Port = 7500,
                Counters = new(Changes: 5),
            }
        );
        await old.ConfigAsync(m => m.SessionConfig!.Epoch > 0);
        await old.DisposeAsync();
        var stored = (await world.ViewAsync(view => Session(view) is { Listening: false })).Instance().Stored.Value;

        await world.PutAsync(RegistryKeys.Placement(Docs), Placed(Docs, A, epoch: 3), Json.Placement);
        var other = stored with { Node = B, Placement = new(1, 2), Report = stored.Report with { Fingerprint = "b" } };
        await world.PutAsync(RegistryKeys.SyncSessions + Docs, other, Json.SessionRecord);
        var next = world.Connect("docs");
        await next.ConfigAsync(_ => true);
        next.Link.Report(new SessionReport { Fingerprint = "next", Port = 7500 });

        var last = await world.ViewAsync(view => Session(view).Report.Fingerprint == "next");
        Assert.Equal(5, Session(last).Totals().Changes);

        static SessionRecord Session(ClusterView view) => view.Instance().Stored.Value;
    }

    [Fact]
    public async Task A_start_that_the_leash_refuses_is_retried_with_a_pause()
    {
        await using var world = await StartAsync();
        await world.NextStartAsync();
        var begun = Stopwatch.GetTimestamp();

        world.Leash.OnStart = () => throw new LeashRefusedException("leash.failed", "No.");
        await world.PutAsync(RegistryKeys.Role(Docs), Sync("/srv/other"), Json.RoleSpec);
        for (var retry = 0; retry < 7; retry++)
            await world.NextStartAsync();

        // Only news ends a pause early. A slower machine makes this more true.
        Assert.True(Stopwatch.GetElapsedTime(begun) > TimeSpan.FromMilliseconds(900));
        Assert.EndsWith(
            "could not be started on a: No",
            Problem(await world.ViewAsync(view => Problem(view, "docs.x") is not null), "docs.x"),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task An_endpoint_never_starts_on_the_bare_mount_point_of_its_role()
    {
        await using var world = await StartAsync();
        await world.NextStartAsync();
        var files = JobWorld.Declared(
            "roles: { files: { resources: { d: { type: disk, device: /dev/none, target: /srv/files } } } }"
        );

        await world.PutAsync(RegistryKeys.Role(Files), files, Json.RoleSpec);
        await world.PutAsync(RegistryKeys.Placement(Files), Placed(Files, A), Json.Placement);
        await world.PutAsync(RegistryKeys.Status(Files), Online(A), Json.RoleStatus);

        await world.ViewAsync(view =>
            Problem(view, "docs.y") == "the disk of role files is not mounted on /srv/files of a"
        );
        Assert.Equal(1, world.Starts);
    }

    private static string? Problem(ClusterView view, string id) =>
        view.SyncEndpoints.GetValueOrDefault(id).Value?.Problem;

    private static async Task<SyncWorld> StartAsync()
    {
        var world = new SyncWorld();
        await world.PutAsync(RegistryKeys.Node(A), Node(A), Json.NodeRecord);
        await world.PutAsync(RegistryKeys.Lease(A), Lease(A), Json.LeaseRecord);
        await world.PutAsync(RegistryKeys.Role(Docs), Sync(), Json.RoleSpec);
        await world.PutAsync(RegistryKeys.Placement(Docs), Placed(Docs, A), Json.Placement);
        await world.PutAsync(RegistryKeys.Ledger(Docs), Running(), Json.JobLedger);
        await world.StartAgentAsync();
        return world;
    }
}
