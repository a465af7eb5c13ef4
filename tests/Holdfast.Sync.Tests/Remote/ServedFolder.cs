using Holdfast.Sync.Remote;
using Microsoft.Extensions.Time.Testing;

namespace Holdfast.Sync.Tests.Remote;

/// <summary>A <see cref="FolderServer"/> behind a <see cref="TestLink"/>. Its timeouts follow a fake clock.</summary>
internal sealed class ServedFolder : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly ConnectionOptions _options;

    public ServedFolder(string? root = null, bool readOnly = false, long dropAfter = long.MaxValue)
    {
        _options = new() { Time = Time, PeerName = "branch" };
        Link = new() { DropAfter = dropAfter };
        Serving = new FolderServer
        {
            Root = root,
            ReadOnly = readOnly,
            Connection = _options,
        }.ServeAsync(Link.Server, _stop.Token);
    }

    public FakeTimeProvider Time { get; } = new();

    public TestLink Link { get; }

    public Task Serving { get; }

    public ClientConnection Connection { get; private set; } = null!;

    public async Task<RemoteEndpoint> ConnectAsync(string path, CancellationToken cancellationToken = default)
    {
        Connection = await ClientConnection.OpenAsync(Link.Client, _options, ssh: null, cancellationToken);
        var endpoint = new RemoteEndpoint(Connection);
        await endpoint.SelectRootAsync(new FolderSettings().Encode(path), cancellationToken);
        return endpoint;
    }

    public async ValueTask DisposeAsync()
    {
        if (Connection is not null)
            await Connection.DisposeAsync();
        await _stop.CancelAsync();
        try
        {
            await Serving.WaitAsync(Wait.Limit);
        }
        catch (OperationCanceledException) { }

        Link.Dispose();
        _stop.Dispose();
    }
}
