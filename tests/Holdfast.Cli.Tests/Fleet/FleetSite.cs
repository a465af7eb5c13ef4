using System.Net;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.Fleet;
using Holdfast.Fleet;

namespace Holdfast.Cli.Tests.Fleet;

/// <summary>A fleet server on loopback. Its socket takes the place of the agent's, which would forward to it.</summary>
public sealed class FleetSite : IAsyncLifetime, IAsyncDisposable
{
    private readonly TempDirectory _temp = new();
    private FleetServer? _server;
    private Uri? _url;

    public FleetSite() => Api = new(new AgentSocket(_temp.Path), TimeProvider.System);

    public NodeApiClient Api { get; }

    public int Port { get; private set; }

    public string DirectoryOf(string machine) => _temp[$"data/machines/{machine}"];

    public async Task InitializeAsync()
    {
        var options = new FleetServerOptions
        {
            DataDirectory = _temp.CreateSubdirectory("data").FullName,
            Listen = [new(IPAddress.Loopback, Port)],
            Url = _url,
            Socket = Api.Address,
            PollInterval = TimeSpan.FromSeconds(1),
        };
        _server = await FleetServer.StartAsync(options, new string('s', 32), default);
        Port = new Uri(_server.Url).Port;
    }

    /// <summary>Runs a <c>holdfast fleet</c> command that must succeed, and returns its output.</summary>
    public async Task<string> AdminAsync(params string[] arguments)
    {
        var ran = await CommandLineRun.OfAsync(["fleet", .. arguments, "--run-dir", _temp.Path], width: 300);
        Assert.True(ran.Exit == 0, ran.Error);
        return ran.Out;
    }

    public Task PutJobAsync(FleetJob job) => Api.CallAsync(FleetApi.PutJobs, new($"{Guid.NewGuid()}", [job]), default);

    /// <summary>Restarts the server on its port, with another URL.</summary>
    public Task RestartAsync(string url)
    {
        _url = new(url);
        return WhileDownAsync(() => Task.CompletedTask);
    }

    public async Task WhileDownAsync(Func<Task> action)
    {
        await _server!.DisposeAsync();
        try
        {
            await action();
        }
        finally
        {
            await InitializeAsync();
        }
    }

    public async Task DisposeAsync()
    {
        Api.Dispose();
        if (Interlocked.Exchange(ref _server, null) is { } server)
            await server.DisposeAsync();
        _temp.Dispose();
    }

    ValueTask IAsyncDisposable.DisposeAsync() => new(DisposeAsync());
}
