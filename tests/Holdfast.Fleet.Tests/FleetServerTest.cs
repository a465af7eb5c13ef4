using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.Http;

namespace Holdfast.Fleet.Tests;

/// <summary>A fleet server in this process, on loopback, whose clock and background work the test drives.</summary>
public abstract class FleetServerTest : IAsyncLifetime
{
    protected const string Secret = "0123456789abcdef0123456789abcdef";
    private readonly List<IDisposable> _clients = [];
    private readonly ManualClock _clock = new();
    private FleetServer? _server;
    private int _port;

    internal FleetServer Server => _server!;

    protected TempDirectory Folder { get; } = new();

    protected NodeApiClient Admin { get; private set; } = null!;

    protected string Secrets { get; set; } = Secret;

    protected int MaxBlobBytes { get; set; } = 64 << 20;

    protected DateTimeOffset Now => _clock.Now;

    protected FleetServerOptions Options =>
        new()
        {
            DataDirectory = Folder.CreateSubdirectory("data").FullName,
            Listen = [new IPEndPoint(IPAddress.Loopback, _port)],
            Socket = Folder["socket"],
            Time = _clock,
            MaxBlobBytes = MaxBlobBytes,
        };

    public static FleetJob Job(string schedule = "every 1d", params (string Rule, string Value)[] keep) =>
        new(
            "files",
            "policy",
            null,
            null,
            "files",
            ["/srv"],
            [],
            new Dictionary<string, PropertyValue> { ["schedule"] = PropertyValue.Of(schedule) },
            new() { Keep = keep.ToImmutableSortedDictionary(rule => rule.Rule, rule => rule.Value), Delay = "0s" },
            RpoSeconds: 86_400
        );

    public async Task InitializeAsync()
    {
        await RestartAsync();
        Admin = new("fleet", ConnectAsync, TimeProvider.System);
    }

    public async Task DisposeAsync()
    {
        _clients.ForEach(client => client.Dispose());
        Admin.Dispose();
        await StopAsync();
        Folder.Dispose();
    }

    protected static async Task RefusedAsync(string code, Func<Task> call) =>
        Assert.Equal(code, (await Assert.ThrowsAnyAsync<HoldfastException>(call)).Code);

    protected void Advance(double days) => _clock.Now += TimeSpan.FromDays(days);

    protected async Task StopAsync()
    {
        if (_server is not null)
            await _server.DisposeAsync();
        _server = null;
    }

    protected async Task RestartAsync()
    {
        await StopAsync();
        _server = await FleetServer.StartAsync(Options, Secrets, default);
        _port = new Uri(_server.Url).Port;
    }

    protected async Task PruneAsync()
    {
        Advance(days: 8);
        await Server.Maintenance.PruneAsync(default);
        Assert.Equal(new(Now, null), Server.Services.Machines.Get("pc").Record.Maintenance.Prune);
    }

    protected Task PutJobsAsync(params FleetJob[] jobs) =>
        Admin.CallAsync(FleetApi.PutJobs, new FleetJobList(Guid.NewGuid().ToString(), jobs), default);

    protected async Task<FleetMachine> StatusAsync(string name = "pc") =>
        (await Admin.CallAsync(FleetApi.GetMachine.At(name), default)).Machine;

    protected async Task<string[]> SnapshotsAsync(string name = "pc") =>
        [.. (await Admin.CallAsync(FleetApi.ListSnapshots.At(name), default)).Snapshots.Select(one => one.Id)];

    protected async Task<byte[]> DownloadAsync(string snapshot, string path, HttpStatusCode status = HttpStatusCode.OK)
    {
        using var client = new HttpClient(UnixHttp.HandlerFor(Folder["socket"]));
        using var response = await client.SendAsync(
            FleetApi.Download.At("pc", snapshot).With("path", path).ToRequest()
        );
        Assert.True(response.StatusCode == status, await response.Content.ReadAsStringAsync());
        return await response.Content.ReadAsByteArrayAsync();
    }

    internal async Task<string> TokenAsync(string name = "pc", bool replace = false) =>
        (await Admin.CallAsync(FleetApi.CreateEnrollment, new(name, Replace: replace), default)).Token;

    internal TestMachine NewMachine(string name = "pc")
    {
        var directory = Path.Join(Folder["data"], "machines", name, "vault");
        var machine = new TestMachine(name, Server.Url, Server.Services.Authority.State.Pem, directory, Folder);
        _clients.Add(machine);
        return machine;
    }

    internal async Task<TestMachine> EnrollAsync(string name = "pc")
    {
        var machine = NewMachine(name);
        Assert.Equal(HttpStatusCode.OK, await machine.EnrollAsync(await TokenAsync(name)));
        return machine;
    }

    private async ValueTask<Stream> ConnectAsync(CancellationToken cancellationToken)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await socket.ConnectAsync(new UnixDomainSocketEndPoint(Folder["socket"]), cancellationToken);
        return new NetworkStream(socket, ownsSocket: true);
    }

    /// <summary>Starts in the past, so that certificates stay valid when it advances. Its timers never fire.</summary>
    private sealed class ManualClock : TimeProvider
    {
        public DateTimeOffset Now { get; set; } =
            new(System.GetUtcNow().Date.AddDays(-100).AddHours(12), TimeSpan.Zero);

        public override DateTimeOffset GetUtcNow() => Now;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            System.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }
}
