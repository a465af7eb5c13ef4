using System.Collections.Immutable;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Syncs;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Helpers.Syncs;
using Holdfast.Workers.Jobs;

namespace Holdfast.Cli.Tests.Syncs;

/// <summary>A sync worker in this process. The test is its agent.</summary>
internal sealed class SyncWorkerUnderTest : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new(TimeSpan.FromMinutes(2));
    private readonly Socket _listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
    private readonly Latest<SyncMessage> _reports = new();
    private readonly Task<SyncChannel> _channel;
    private readonly Task<Ran> _run;

    public SyncWorkerUnderTest(string kind, string directory, TimeProvider? time = null)
    {
        var path = Path.Join(directory, $"{Guid.NewGuid():n}.sock");
        _listener.Bind(new UnixDomainSocketEndPoint(path));
        _listener.Listen();
        _channel = AcceptAsync();
        var assignment = new WorkerAssignment
        {
            Job = "docs",
            Run = "1",
            Due = DateTimeOffset.UnixEpoch,
            Attempt = 1,
            Epoch = "1",
            Node = "a",
            Properties = ImmutableSortedDictionary<string, PropertyValue>.Empty,
        };
        _run = Task.Run(() =>
            CommandLineRun.OfAsync(
                ["worker", kind],
                JsonSerializer.Serialize(assignment, WorkerJson.Default.WorkerAssignment),
                interrupted: _stop.Token,
                time: time,
                environment: name => name == SyncAgentLink.SocketVariable ? path : null
            )
        );
    }

    public async Task ConfigureAsync(SessionConfig config) =>
        (await _channel).Send(SyncChannel.Encode(new() { SessionConfig = config }));

    public async Task ConfigureAsync(EndpointConfig config) =>
        (await _channel).Send(SyncChannel.Encode(new() { EndpointConfig = config }));

    public Task<SessionReport> SessionAsync(Func<SessionReport, bool> matches) =>
        ReportAsync(message => message.SessionReport, matches);

    public Task<EndpointReport> EndpointAsync(Func<EndpointReport, bool> matches) =>
        ReportAsync(message => message.EndpointReport, matches);

    public async Task<WorkerMessage.Result> ResultAsync() =>
        (await _run)
            .Out.Split('\n')
            .Select(line => WorkerJson.Read(Encoding.UTF8.GetBytes(line)))
            .OfType<WorkerMessage.Result>()
            .Single();

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _run;
        if (await Task.WhenAny(_channel) is { IsCompletedSuccessfully: true })
            (await _channel).Dispose();
        _listener.Dispose();
        _stop.Dispose();
    }

    private async Task<T> ReportAsync<T>(Func<SyncMessage, T?> part, Func<T, bool> matches)
        where T : class
    {
        T? latest = null;
        try
        {
            await _reports.WaitAsync(message => (latest = part(message)) is not null && matches(latest), _stop.Token);
            return latest!;
        }
        catch (OperationCanceledException)
        {
            throw new TimeoutException($"The last report was {latest}. {await _run}");
        }
    }

    private async Task<SyncChannel> AcceptAsync()
    {
        var channel = new SyncChannel(await _listener.AcceptAsync(_stop.Token));
        _ = ReceiveAsync(channel);
        return channel;
    }

    private async Task ReceiveAsync(SyncChannel channel)
    {
        while (await channel.ReceiveAsync(CancellationToken.None) is { } message)
            _reports.Set(message);
    }
}
