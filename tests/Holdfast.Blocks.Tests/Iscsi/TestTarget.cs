using System.Collections.Concurrent;
using System.Net;
using Holdfast.Blocks.Iscsi;
using Holdfast.Blocks.Scsi;
using Holdfast.Blocks.State;

namespace Holdfast.Blocks.Tests.Iscsi;

/// <summary>A target in this process, on a free loopback port.</summary>
internal sealed class TestTarget : IAsyncDisposable
{
    public const string Name = "iqn.2026-01.test.holdfast:target";

    public static readonly IscsiOptions Defaults = new(Name, [new(IPAddress.Loopback, 0)]);

    private readonly TempDirectory _directory = new("holdfast-iscsi-");
    private readonly IscsiOptions _options;
    private readonly bool _writeThrough;
    private IscsiServer _server;

    public TestTarget(IscsiOptions? options = null, bool writeThrough = false)
    {
        (_options, _writeThrough) = (options ?? Defaults, writeThrough);
        _server = Start();
    }

    public MemoryDisk Disk { get; } = new();

    public string StatePath => _directory.Path;

    public ProblemLog Problems { get; } = new(TimeProvider.System, _ => { });

    public ConcurrentQueue<string> Warnings { get; } = new();

    public IPEndPoint Portal => _server.Portals[0];

    public TestInitiator LogIn(string name, byte isid = 1) => new TestInitiator(Portal).LogIn(name, isid);

    public async Task RestartAsync()
    {
        await _server.DisposeAsync();
        _server = Start();
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _directory.Dispose();
    }

    private IscsiServer Start()
    {
        var target = new ScsiTarget([Disk], new("0123", StatePath, Problems) { WriteThrough = _writeThrough });
        return new(target, _options, TimeProvider.System, Warnings.Enqueue);
    }
}
