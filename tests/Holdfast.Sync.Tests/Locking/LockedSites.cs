using System.Collections.Concurrent;
using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Locking;
using Holdfast.Sync.Model;
using Holdfast.Sync.Sessions;
using Holdfast.Sync.Tests.Watching;

namespace Holdfast.Sync.Tests.Locking;

/// <summary>Two endpoints, a and b, with real guards. A test decides when they sync and when time runs out.</summary>
internal sealed class LockedSites : IAsyncDisposable
{
    public static readonly LockTiming Timing = new()
    {
        PingInterval = TimeSpan.FromMilliseconds(100),
        RefusalTimeout = TimeSpan.FromSeconds(30),
        AnswerTimeout = TimeSpan.FromMinutes(10),
        Expiry = TimeSpan.FromDays(1),
    };

    private static readonly string[] Names = ["a", "b"];

    private readonly SkippingClock _clock = new();
    private readonly Dictionary<string, Site> _sites = [];
    private readonly Dictionary<string, ISyncEndpoint> _attached = [];
    private readonly List<TestProcess> _writers = [];

    public LockedSites()
    {
        Scratch.Run("mkdir a b; mount -t tmpfs none a; mount -t tmpfs none b; echo old > a/doc");
        Coordinator = new(Names, _clock, null, Timing);
    }

    public Scratch Scratch { get; } = new();

    public LockCoordinator Coordinator { get; private set; }

    public string Locks => string.Join(", ", Coordinator.List().Select(l => $"{l.Endpoint}/{l.Path} {l.State}"));

    /// <summary>Syncs the trees, then runs a step before the guards start.</summary>
    public async Task StartAsync(Func<Task>? beforeGuards = null)
    {
        foreach (var name in Names)
            _sites[name] = new(Scratch[name]);
        await SyncAsync();
        await (beforeGuards?.Invoke() ?? Task.CompletedTask);
        foreach (var name in Names)
        {
            _sites[name].StartGuard(_clock);
            await ConnectAsync(name);
        }
    }

    public async Task ConnectAsync(string name)
    {
        _attached[name] = Coordinator.Attach(name, _sites[name].Endpoint.Connect(), _sites[name]);
        await _attached[name].OpenAsync(new() { SyncId = "test", Writable = true }, default);
        await Wait.UntilAsync(() => Coordinator.IsEnforcing(name), $"the report of {name}");
    }

    /// <summary>Replaces the coordinator by one that no endpoint is connected to.</summary>
    public async Task FailOverAsync()
    {
        foreach (var endpoint in _attached.Values)
            await endpoint.DisposeAsync();
        Coordinator.Dispose();
        Coordinator = new(Names, _clock, null, Timing);
    }

    public void Skip(TimeSpan time) => _clock.Skip(time);

    public async Task SyncAsync()
    {
        var endpoints = _sites.Select(site => new SessionEndpoint(site.Key, _ =>
            Task.FromResult<ISyncEndpoint>(site.Value.Endpoint.Connect())
        ));
        var options = new SyncOptions
        {
            Endpoints = [.. endpoints],
            Rule = SyncRule.MultiWay,
            SyncId = "test",
        };
        await new SyncSession(options).RunAsync(default);
    }

    /// <summary>Starts a process that appends a line and keeps the file open. Returns null if it may not.</summary>
    public async Task<TestProcess?> OpenAsync(string path)
    {
        var writer = Scratch.Start($"exec 3>> {path}; echo new >&3; echo; read -r");
        _writers.Add(writer);
        return await writer.ReadLineAsync() is null ? null : writer;
    }

    public Task UntilLocksAsync(string locks) => Wait.ForDataAsync(() => Locks == locks, $"the locks '{locks}'");

    /// <summary>Waits until an endpoint's guard has been told of the lock on a path.</summary>
    public Task UntilToldAsync(string name, string path) =>
        Wait.UntilAsync(() => _sites[name].WasToldOf(SyncPath.Parse(path)), $"{name} to learn of {path}");

    public async ValueTask DisposeAsync()
    {
        await FailOverAsync();
        Coordinator.Dispose();
        foreach (var site in _sites.Values)
            await site.DisposeAsync();
        _writers.ForEach(writer => writer.Dispose());
        Scratch.Dispose();
    }

    private sealed class Site(string root) : ILockPeer, IAsyncDisposable
    {
        private readonly ConcurrentBag<SyncPath> _told = [];
        private LockGuard? _guard;
        private LockRelay? _relay;

        public ResidentEndpoint Endpoint { get; } = new(new() { Root = root, Excludes = ["*.log"] }, "test");

        public void StartGuard(TimeProvider time)
        {
            _relay = new(message =>
            {
                _guard!.Receive(message);
                if (message.ToLock(message.Endpoint) is { } held)
                    _told.Add(held.Path);
            });
            var options = new GuardOptions(root)
            {
                IsExcluded = (path, _) => path.Bytes.EndsWith(".log"u8),
                Timing = Timing,
                Time = time,
            };
            _guard = new(options, _relay.Send);
        }

        public bool WasToldOf(SyncPath path) => _told.Contains(path);

        public IAsyncEnumerable<ReadOnlyMemory<byte>> ExchangeAsync(
            IAsyncEnumerable<ReadOnlyMemory<byte>> incoming,
            CancellationToken cancellationToken
        ) => _relay!.ExchangeAsync(incoming, cancellationToken);

        public ValueTask DisposeAsync()
        {
            _guard?.Dispose();
            return Endpoint.DisposeAsync();
        }
    }

    private sealed class SkippingClock : TimeProvider
    {
        private long _skipped;

        public void Skip(TimeSpan time) => Interlocked.Add(ref _skipped, (long)time.TotalSeconds * TimestampFrequency);

        public override long GetTimestamp() => base.GetTimestamp() + Interlocked.Read(ref _skipped);
    }
}
