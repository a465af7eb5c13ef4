using System.Collections.Concurrent;

namespace Holdfast.Volumes.Tests.Support;

/// <summary>A server in this process, and nodes that mount its volume at <c>a</c>, <c>b</c> and <c>c</c>.</summary>
internal sealed class VolumeLab : IAsyncDisposable
{
    private readonly List<LabNode> _nodes = [];
    private volatile VolumeServer? _server;
    private Action? _afterChange;

    private VolumeLab(TestDisk disk) => Disk = disk;

    public TestDisk Disk { get; }

    public VolumeServer Server => _server!;

    public IReadOnlyList<LabNode> Nodes => _nodes;

    public LabNode A => _nodes[0];

    public LabNode B => _nodes[1];

    public LabNode C => _nodes[2];

    public List<VolumeMember> Members { get; } = [];

    public ConcurrentQueue<string> Log { get; } = [];

    public TimeSpan ReclaimTimeout { get; set; } = TimeSpan.FromHours(1);

    public bool HasFormat3 { get; private init; }

    /// <summary>Gets or sets the pause of the next server; null for the product's.</summary>
    public TimeSpan? PauseAfterRecall { get; set; }

    public TimeProvider ServerTime { get; set; } = TimeProvider.System;

    public static async Task<VolumeLab> StartAsync(
        int nodes = 2,
        string fileSystem = "ext4",
        int megabytes = 400,
        TimeSpan? ownerTimeout = null,
        TimeSpan? silenceTimeout = null,
        bool hasFormat3 = true,
        int maxCacheWeight = 5000
    )
    {
        var lab = new VolumeLab(await TestDisk.CreateAsync(fileSystem, megabytes)) { HasFormat3 = hasFormat3 };
        try
        {
            foreach (var name in "abc"[..nodes])
                lab._nodes.Add(new(lab.Disk.Workspace, $"{name}", () => lab._server, lab.Log.Enqueue));
            lab.Members.AddRange(lab._nodes.Select(node => node.Member));
            lab.StartServer();
            await Task.WhenAll(
                lab._nodes.Select(node =>
                    node.MountAsync(ownerTimeout ?? Wait.Limit, silenceTimeout ?? Wait.Limit, maxCacheWeight)
                )
            );
            await lab.WaitUntilServingAsync();
            return lab;
        }
        catch
        {
            await lab.DisposeAsync();
            throw;
        }
    }

    public Task<string> RunAsync(string script) => Disk.RunAsync(script);

    /// <summary>Runs an action in the server after the next change, before its record is written.</summary>
    public Task AfterNextChange(Action action)
    {
        var reached = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _afterChange = () =>
        {
            try
            {
                action();
            }
            finally
            {
                reached.SetResult();
            }
        };
        return reached.Task.WaitAsync(Wait.Limit);
    }

    // Without periodic checkpoints, a power cut loses everything that nobody synced.
    public void StartServer() =>
        _server = VolumeServer.Start(
            Disk.Path,
            new([.. Members], Log.Enqueue)
            {
                ReclaimTimeout = ReclaimTimeout,
                Time = ServerTime,
                HasFormat3 = HasFormat3,
                PauseAfterRecall = PauseAfterRecall ?? VolumeServerOptions.DefaultPauseAfterRecall,
                CheckpointInterval = Timeout.InfiniteTimeSpan,
                BeforeRecord = () => Interlocked.Exchange(ref _afterChange, null)?.Invoke(),
            }
        );

    /// <summary>Restarts the server so that it delegates a file again right after its recall.</summary>
    public async Task DelegateEagerlyAsync()
    {
        PauseAfterRecall = TimeSpan.Zero;
        await InjectAsync(Fault.Crash);
        await WaitUntilServingAsync();
    }

    public async Task StopServerAsync(Fault fault)
    {
        var server = Server;
        if (fault == Fault.PowerCut)
            Disk.CutPower();
        if (fault == Fault.Move)
            await server.StopAsync();
        _server = null;
        await server.DisposeAsync();
        if (fault != Fault.Crash)
            await Disk.RemountAsync();
    }

    public async Task InjectAsync(Fault fault)
    {
        if (fault == Fault.Disconnect)
        {
            _nodes.ForEach(node => node.Disconnect());
            return;
        }

        await StopServerAsync(fault);
        StartServer();
    }

    /// <summary>Injects faults, or 50 in the Long tier, while work runs. Some hit the grace period.</summary>
    /// <param name="start">Starts work that continues at least until its token is cancelled.</param>
    public async Task InjectDuringAsync(
        int faults,
        int seed,
        int meanPauseMilliseconds,
        Func<CancellationToken, Task> start
    )
    {
        using var injected = new CancellationTokenSource();
        var (random, work) = (new Random(seed), start(injected.Token));
        for (var count = 0; count < (Tier.IsLong ? 50 : faults) && !work.IsCompleted; count++)
        {
            if (count == 0 || random.Next(4) > 0)
            {
                await Wait.UntilAsync(() => work.IsCompleted || !Server.Status.IsRecovering, "the grace period");
                var pause = TimeSpan.FromMilliseconds(random.Next(2 * meanPauseMilliseconds));
                await Task.WhenAny(work, Task.Delay(pause, TimeProvider.System));
            }

            Assert.False(Server.Failed.IsCompleted, string.Join('\n', Log));
            await InjectAsync(count % 2 == 0 ? Fault.PowerCut : (Fault)random.Next(3));
        }

        await injected.CancelAsync();
        await work;
        Assert.DoesNotContain(Log, line => line.Contains("EIO", StringComparison.Ordinal));
    }

    public Task EndLeaseAsync(LabNode node)
    {
        Members.Remove(node.Member);
        return _server?.SetMembersAsync([.. Members]) ?? Task.CompletedTask;
    }

    public Task WaitUntilServingAsync() =>
        Wait.UntilAsync(
            () => Server.Status is { IsRecovering: false } status && status.ConnectedNodes.Count == Members.Count,
            "the clients"
        );

    public Task WaitForLogAsync(string text) =>
        Wait.UntilAsync(() => Log.Any(line => line.Contains(text, StringComparison.Ordinal)), $"'{text}' in the log");

    public async ValueTask DisposeAsync()
    {
        foreach (var node in _nodes)
            await node.DisposeAsync();
        if (_server is not null)
            await _server.DisposeAsync();
        await Disk.DisposeAsync();
    }
}
