using System.Text;
using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Model;
using Holdfast.Sync.Remote;
using Holdfast.Sync.Sessions;
using Holdfast.Sync.Tests.Watching;
using Microsoft.Extensions.Time.Testing;

namespace Holdfast.Sync.Tests.Remote;

[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class ConnectionTests : IDisposable
{
    private const int MiB = 1 << 20;

    private static readonly TimeSpan Heartbeat = new ConnectionOptions().HeartbeatInterval;

    private readonly Scratch _scratch = new();

    public ConnectionTests() => _scratch.Run("mkdir a b");

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task The_server_waits_for_a_first_request_that_is_slow_to_arrive()
    {
        await using var served = new ServedFolder(root: _scratch["a"]);
        await Task.Delay(TimeSpan.FromSeconds(3), TimeProvider.System); // Kestrel checks its deadlines every second.

        await served.ConnectAsync(".");

        Assert.False(served.Serving.IsCompleted);
    }

    [Theory]
    [InlineData("a")]
    [InlineData("b")]
    public async Task Case20_A_transfer_whose_packets_are_dropped_times_out_and_resumes_mid_file(string remote)
    {
        _scratch.Run("head -c 48M /dev/urandom >a/large");
        await using (var lossy = new ServedFolder(dropAfter: 32 * MiB))
        {
            var run = Session(remote, lossy).RunAsync(default);
            await lossy.Link.Dropping.WaitAsync(Wait.Limit);
            await Wait.UntilAsync(
                () =>
                {
                    lossy.Time.Advance(Heartbeat);
                    return run.IsCompleted && lossy.Serving.IsCompleted;
                },
                "both sides to time out"
            );

            var error = await Assert.ThrowsAnyAsync<HoldfastException>(() => run);
            Assert.Equal("The connection to branch was lost: nothing arrived for 30s.", error.Message);
            Assert.False(File.Exists(_scratch["b/large"]));
        }

        await using var healthy = new ServedFolder();
        await Session(remote, healthy).RunAsync(default).WaitAsync(Wait.Limit);

        _scratch.Run("cmp a/large b/large");
        Assert.InRange(healthy.Link.Delivered, 16 * MiB, 32 * MiB);
    }

    [Theory]
    [InlineData("a")]
    [InlineData("b")]
    public async Task Case20_A_run_can_be_cancelled_wherever_its_packets_are_dropped(string remote)
    {
        foreach (var dropAfter in (int[])[0, 17, 400, 900, 1500, 2500, MiB])
        {
            _scratch.Run("rm -r a b; mkdir a b; head -c 12M /dev/urandom >a/large");
            await using var lossy = new ServedFolder(dropAfter: dropAfter);
            using var cancel = new CancellationTokenSource();
            var run = Session(remote, lossy).RunAsync(cancel.Token);
            await lossy.Link.Dropping.WaitAsync(Wait.Limit);

            await cancel.CancelAsync();

            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => run.WaitAsync(Wait.Limit));
        }
    }

    [Fact]
    public async Task Heartbeats_keep_a_long_call_alive_and_the_server_ends_with_its_input()
    {
        await using var served = new ServedFolder();
        var endpoint = await served.ConnectAsync(_scratch["a"]);
        await endpoint.OpenAsync(new() { SyncId = "test" }, default);
        var state = await endpoint.RefreshAsync(null, default);
        var waiting = endpoint.WaitForChangesAsync(state.Sequence, default);

        for (var tick = 0; tick < 20; tick++)
        {
            var (client, server) = (served.Link.Client.Received, served.Link.Server.Received);
            served.Time.Advance(Heartbeat);
            await Wait.UntilAsync(
                () => served.Link.Client.Received > client && served.Link.Server.Received > server,
                "heartbeats"
            );
        }

        _scratch.Run("touch a/new");
        await endpoint.RefreshAsync(null, default);
        Assert.Equal(1, (await waiting.WaitAsync(Wait.Limit)).Files);
        await endpoint.DisposeAsync();
        await served.Serving.WaitAsync(Wait.Limit);
    }

    [Fact]
    public async Task A_link_that_delivers_single_bytes_is_alive()
    {
        var time = new FakeTimeProvider();
        await using var stream = new MonitoredStream(new MemoryStream(new byte[10]), new() { Time = time });

        while (await stream.ReadAsync(new byte[1]) > 0)
            time.Advance(5 * Heartbeat);

        Assert.False(stream.TimedOut);
        time.Advance(7 * Heartbeat);
        Assert.True(stream.TimedOut);
    }

    [Theory]
    [InlineData("holdfast-sync v2 v3\n", "sync.protocol-version", "v2 v3")]
    [InlineData("Welcome!\u001b\nholdfast-sync v1\n", "sync.unexpected-output", "'Welcome!'")]
    [InlineData("", "sync.connection-lost", "before the greeting")]
    public async Task Another_greeting_is_explained(string greeting, string code, string text)
    {
        var error = await Assert.ThrowsAsync<HoldfastException>(() =>
            RemoteEndpoint.ConnectAsync(new MemoryStream(Encoding.UTF8.GetBytes(greeting)), new(), default)
        );

        Assert.Equal(code, error.Code);
        Assert.Contains(text, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_error_keeps_its_kind_code_message_and_hint()
    {
        var request = new OpenRequest { SyncId = "test" };
        await using var local = new LocalEndpoint(new() { Root = _scratch["missing"] });
        await using var served = new ServedFolder();
        var remote = await served.ConnectAsync(_scratch["missing"]);

        var direct = await Assert.ThrowsAnyAsync<HoldfastException>(() => local.OpenAsync(request, default));
        var relayed = await Assert.ThrowsAsync<HoldfastException>(() => remote.OpenAsync(request, default));

        Assert.Equal(
            (direct.Kind, direct.Code, direct.Message, direct.Hint),
            (relayed.Kind, relayed.Code, relayed.Message, relayed.Hint)
        );
    }

    [Fact]
    public async Task A_list_that_exceeds_a_message_arrives_whole()
    {
        var attributes = new EntryMetadata { Attributes = [new("user.large", new byte[60_000])] };
        var entries = Enumerable
            .Range(0, 200)
            .Select(i => new SyncEntry
            {
                Path = SyncPath.Parse($"f{i}"),
                Kind = EntryKind.File,
                Metadata = attributes,
            });
        await using var served = new ServedFolder();
        var endpoint = await served.ConnectAsync(_scratch["b"]);
        await endpoint.OpenAsync(new() { SyncId = "test", Writable = true }, default);

        Assert.Equal(200, (await endpoint.SignAsync([.. entries], default)).Count);
    }

    [Theory]
    [InlineData("..")]
    [InlineData("sub/../../a")]
    [InlineData(".holdfast")]
    [InlineData("link")]
    [InlineData("link/new")]
    public async Task A_confined_client_cannot_leave_the_root(string path)
    {
        _scratch.Run("mkdir b/sub b/.holdfast; ln -s ../a b/link");
        await using var served = new ServedFolder(root: _scratch["b"]);

        await Assert.ThrowsAsync<HoldfastException>(async () =>
        {
            var endpoint = await served.ConnectAsync(path);
            await endpoint.OpenAsync(
                new()
                {
                    SyncId = "test",
                    Writable = true,
                    CreateRoot = true,
                },
                default
            );
        });

        Assert.Empty(Directory.GetFileSystemEntries(_scratch["a"]));
    }

    [Fact]
    public async Task A_read_only_server_refuses_every_change()
    {
        await using var served = new ServedFolder(root: _scratch["a"], readOnly: true);
        var endpoint = await served.ConnectAsync("/");
        Func<Task>[] changes =
        [
            () => endpoint.OpenAsync(new() { SyncId = "test", Writable = true }, default),
            () => endpoint.OpenAsync(new() { SyncId = "test", CreateRoot = true }, default),
            () => endpoint.OpenAsync(new() { SyncId = "test", Epoch = long.MaxValue }, default),
            () => endpoint.ApplyAsync([], null, default),
            () => endpoint.RestoreVersionsAsync(["1"], default),
        ];

        foreach (var change in changes)
            Assert.Equal("sync.read-only", (await Assert.ThrowsAsync<HoldfastException>(change)).Code);
    }

    // Copies a to b, with one of them behind the server.
    private SyncSession Session(string remote, ServedFolder served)
    {
        return new(new() { Endpoints = [Endpoint("a"), Endpoint("b")], Rule = SyncRule.Copy });

        SessionEndpoint Endpoint(string name) =>
            new(name, async token =>
                name == remote
                    ? await served.ConnectAsync(_scratch[name], token)
                    : new LocalEndpoint(new() { Root = _scratch[name] })
            );
    }
}
