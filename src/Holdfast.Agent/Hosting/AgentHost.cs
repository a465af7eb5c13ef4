using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Agent.Access;
using Holdfast.Agent.Doctor;
using Holdfast.Agent.Doors;
using Holdfast.Agent.Events;
using Holdfast.Agent.Features;
using Holdfast.Agent.Local;
using Holdfast.Agent.Logs;
using Holdfast.Agent.Membership;
using Holdfast.Agent.Status;
using Holdfast.Cluster;
using Holdfast.Contracts.Nodes;
using Holdfast.Hosting;
using Holdfast.Leash.Protocol;
using Holdfast.Store;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;

namespace Holdfast.Agent.Hosting;

/// <summary>The agent as a process, from when it has control: its local socket from the start, and everything else once the machine belongs to a cluster.</summary>
public sealed class AgentHost : IAsyncDisposable
{
    /// <summary>
    /// How many connections each of the agent's servers has at once; more are closed as they come. Anybody can open some, without a login, and an agent without
    /// descriptors could look after no role.
    /// </summary>
    internal const int MostConnections = 1024;

    private static readonly TimeSpan ReadyLimit = TimeSpan.FromSeconds(20);
    private readonly AgentOptions _options;
    private readonly ILoggerFactory _loggers;
    private readonly LogKeeper _logs;
    private readonly SemaphoreSlim _membership = new(1, 1);
    private readonly TaskCompletionSource<NodeRuntime> _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _listening = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ClusterClock _time;

    private ILeash? _control;
    private CancellationTokenSource? _ending;

    private AgentHost(AgentOptions options, ILoggerFactory loggers)
    {
        (_options, _loggers) = (options, loggers);
        _time = new(TimeProvider.System, NodeClock.Instance, new(options.StateDirectory, TimeProvider.System));
        _logs = new LogKeeper(Path.Combine(_options.StateDirectory, "log"), _time, _loggers.CreateLogger<LogKeeper>());
        Journal = new EventJournal(Path.Combine(options.StateDirectory, "events.jsonl"), NodeClock.Instance, _time, loggers.CreateLogger<EventJournal>());
    }

    private ILeash Leash => _control ?? throw new InvalidOperationException("This agent does not control the leash.");

    /// <summary>Gets what this machine runs; null before it belongs to a cluster.</summary>
    private NodeRuntime? Runtime { get; set; }

    /// <summary>Gets the journal.</summary>
    private EventJournal Journal { get; }

    /// <summary>Runs the agent until cancelled: first in waiting, when another one controls.</summary>
    /// <returns>The exit status.</returns>
    /// <exception cref="HoldfastException">It cannot start: the leash does not answer, or the state is damaged.</exception>
    public static async Task<int> RunAsync(AgentOptions options, CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(Path.Combine(options.StateDirectory, "log"));
        Directory.CreateDirectory(options.RunDirectory);
        // What is logged is dropped when nobody reads it any more: a journal that hangs must not stop who renews the lease.
        using var loggers = LoggerFactory.Create(logging => logging.SetMinimumLevel(LogLevel.Information)
            .AddFilter("Microsoft", LogLevel.Warning).AddSimpleConsole(console => (console.SingleLine, console.ColorBehavior, console.TimestampFormat) = (true, LoggerColorBehavior.Disabled, "HH:mm:ss.fff "))
            .Services.Configure<ConsoleLoggerOptions>(console => console.QueueFullMode = ConsoleLoggerQueueFullMode.DropWrite));
        await using var host = new AgentHost(options, loggers);
        var (leash, followed) = await new StandbyAgent(options, TimeProvider.System, host.RehearseAsync).WaitForControlAsync(cancellationToken);
        return await host.ServeAsync(leash, followed, cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (Runtime is { } runtime) await runtime.DisposeAsync();
        await Journal.DisposeAsync();
        if (_control is not null) await _control.DisposeAsync(); // Last: soon after that the leash takes this process for lost.
        _membership.Dispose();
    }

    /// <summary>The endpoints of a machine that belongs to no cluster.</summary>
    private NodeRoutes MachineRoutes()
    {
        var routes = new NodeRoutes(() => { });
        routes.Map(AgentApi.Get, _ => new AgentInfo(InstalledBuild.Own, null, null, "unconfigured", "This machine does not belong to a cluster yet."));
        routes.MapProgress(AgentApi.CreateCluster, (http, request, tell) => BecomeAsync(
            () => new ClusterFounding(_options, Leash, Journal, _time).FoundAsync(request, tell, http.RequestAborted),
            node => $"Cluster {node.ClusterName} is up with its first node {node.Node}.", http.RequestAborted));
        routes.MapProgress(AgentApi.Join, (http, request, tell) => JoinAsync(request, tell, http.RequestAborted));
        new EventQueries(Journal, peers: null).MapEvents(routes);
        return routes;
    }

    private async Task<string> JoinAsync(
        JoinRequest request, Func<string, Task> tell, CancellationToken cancellationToken)
    {
        var joining = new NodeJoining(_options, Leash, Journal, _time);
        var result = await BecomeAsync(
            () => joining.JoinAsync(request, tell, cancellationToken),
            node => $"Node {node.Node} joined cluster {node.ClusterName}.", cancellationToken);
        await joining.RequireVoteAsync(Runtime!.Node.Local, cancellationToken);
        return result;
    }

    private async Task<string> BecomeAsync(Func<Task<NodeIdentity>> become, Func<NodeIdentity, string> say, CancellationToken cancellationToken)
    {
        await _membership.WaitAsync(cancellationToken);
        try
        {
            if (Runtime?.Node.Local.Identity is { } already)
                throw new HoldfastException(ErrorKind.Conflict, "node.configured", $"This machine is already node {already.Node} of cluster {already.ClusterName}.", $"To move it to another cluster, run 'holdfast node evict {already.Node}' on another node, if there is one. Then, on this machine, run 'systemctl stop holdfast', empty {_options.StateDirectory} and run 'systemctl start holdfast'.");
            var identity = await become();
            Begin(new LocalNode(identity, _options));
            await _listening.Task.WaitAsync(ReadyLimit, _time, cancellationToken); // Others may be told to join at once.
            using var limit = new CancellationTokenSource(ReadyLimit, _time);
            while (!Runtime!.HoldsLease && !limit.IsCancellationRequested) await Task.Delay(TimeSpan.FromMilliseconds(10), _time, cancellationToken);
            return say(identity);
        }
        finally
        {
            _membership.Release();
        }
    }

    private void Begin(LocalNode local)
    {
        Runtime = new NodeRuntime(new NodeContext(local, _options, Leash, Journal, _logs, NodeClock.Instance, _time, _loggers), () => _ending?.Cancel());
        _started.TrySetResult(Runtime);
    }

    private async Task<int> ServeAsync(ILeash leash, LocalNode? followed, CancellationToken cancellationToken)
    {
        _control = leash;
        using var ending = _ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        // The lease first: after a restart of the agent there is only the rest of one lease to take it up again, and the roles
        // that run meanwhile depend on it. Whoever wants to talk to this node can wait a little longer.
        if (followed is not null) Begin(followed);
        else if (NodeIdentity.Load(_options.StateDirectory) is { } identity) Begin(new LocalNode(identity, _options));
        var running = RunNodeAsync(ending.Token);
        using var ended = new CancellationTokenSource(); // Roles that stop during the shutdown still need the leash's events.
        var events = DispatchAsync(ending, ended.Token);
        _ = _logs.RunAsync(ending.Token);
        try
        {
            Journal.Load();
            ResetCheck.Announce(_options.StateDirectory, Journal);
            await using var local = await StartLocalAsync(_options.AgentSocket, ending.Token);
            var runtime = await _started.Task.WaitAsync(ending.Token);
            await using var remote = runtime.Node.Local.Keys is null || !await WaitForAddressAsync(runtime, running, ending.Token) ? null : BuildRemote(runtime);
            if (remote is not null) await remote.StartAsync(ending.Token);
            _listening.TrySetResult();
            var door = new Door(runtime.Node.Local, _options, Builder, _time, Journal).RunAsync(ending.Token);
            await running;
            await ending.CancelAsync(); // What it is made of may have changed beneath it; the next agent begins with that.
            await door;
        }
        catch (OperationCanceledException) when (ending.IsCancellationRequested)
        {
        }

        await ending.CancelAsync();
        await ended.CancelAsync();
        await events;
        return 0;
    }

    /// <summary>Waits until this machine has its cluster address; false when the node ended first.</summary>
    private async Task<bool> WaitForAddressAsync(NodeRuntime runtime, Task running, CancellationToken cancellationToken)
    {
        var identity = runtime.Node.Local.Identity;
        while (NodeAddressCheck.FindProblem(identity.Node, identity.Address, _options.StateDirectory) is { } problem)
        {
            if (runtime.Node.Condition.AddressProblem is null) Journal.Add("node.address-missing", $"{problem.Message} {problem.Hint}");
            runtime.Node.Condition.AddressProblem = problem;
            await Task.WhenAny(running, Task.Delay(TimeSpan.FromMilliseconds(500), _time, cancellationToken));
            if (running.IsCompleted || cancellationToken.IsCancellationRequested) return false;
        }

        if (runtime.Node.Condition.AddressProblem is not null) Journal.Add("node.address-restored", $"Node {identity.Node} has its address {identity.Address} again.");
        runtime.Node.Condition.AddressProblem = null;
        return true;
    }

    private async Task RunNodeAsync(CancellationToken cancellationToken)
    {
        var runtime = await _started.Task.WaitAsync(cancellationToken);
        await Task.Yield();
        await runtime.RunAsync(cancellationToken);
    }

    private async Task DispatchAsync(CancellationTokenSource ending, CancellationToken ended)
    {
        try
        {
            await foreach (var happened in Leash.Events.ReadAllAsync(ended))
            {
                if (happened is LeashEvent.Disconnected) break;
                Runtime?.OnLeashEvent(happened);
            }

            await ending.CancelAsync(); // Without its leash an agent can do nothing; the leash starts the next one.
        }
        catch (OperationCanceledException)
        {
        }
    }

    /// <summary>Answers once on a socket that nobody knows, so that what it takes to answer is compiled before anybody waits for it.</summary>
    private async Task RehearseAsync(CancellationToken cancellationToken)
    {
        var socket = Path.Combine(_options.RunDirectory, "standby.sock");
        try
        {
            await using var local = await StartLocalAsync(socket, cancellationToken);
            using var http = new HttpClient(new SocketsHttpHandler { ConnectCallback = (_, stop) => ConnectAsync(socket, stop) });
            await http.GetStringAsync(new Uri("http://rehearsal/v1/agent"), cancellationToken);
        }
        finally
        {
            File.Delete(socket);
        }

        static async ValueTask<Stream> ConnectAsync(string socket, CancellationToken stop)
        {
            var connection = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await connection.ConnectAsync(new UnixDomainSocketEndPoint(socket), stop);
            return new NetworkStream(connection, ownsSocket: true);
        }
    }

    private async Task<WebApplication> StartLocalAsync(string socket, CancellationToken cancellationToken)
    {
        File.Delete(socket);
        var builder = Builder();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.ListenUnixSocket(socket, listen => listen.Protocols = HttpProtocols.Http1));
        var app = builder.Build();
        app.Use(Spans().ServeAsync);
        app.Use(Gate().LocalAsync);
        Dispatcher().MapSocket(app);
        await app.StartAsync(cancellationToken);
        Open(socket);
        return app;
    }

    /// <summary>
    /// Anybody on the machine may ask, and is answered by who the kernel says they are (<see cref="Access.Gate"/>). Of the folder they see nothing else:
    /// they cannot list it, and the leash's socket stays closed. In development it is its user's alone.
    /// </summary>
    private void Open(string socket)
    {
        const UnixFileMode Owner = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        const UnixFileMode Everybody = Owner | UnixFileMode.GroupRead | UnixFileMode.GroupWrite | UnixFileMode.OtherRead | UnixFileMode.OtherWrite;
        File.SetUnixFileMode(socket, _options.Development ? Owner : Everybody);
        if (!_options.Development) File.SetUnixFileMode(_options.RunDirectory, Owner | UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute);
    }

    private WebApplication BuildRemote(NodeRuntime runtime)
    {
        var builder = Builder();
        var gate = Gate();
        var keys = runtime.Node.Local.Keys!;
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Parse(runtime.Node.Local.Identity.Address), runtime.Node.Local.Identity.ApiPort, listen => listen.UseHttps(new TlsHandshakeCallbackOptions
        {
            // The own certificate is asked for each time: it may have been renewed. A joining node has none yet; what it may ask is decided below.
            // One of another authority is refused here, unless access was granted to it: then it is known by its fingerprint, whoever signed it.
            OnConnection = _ => ValueTask.FromResult(AuthorityTrust.Serve(keys.CurrentCertificate(), shown => shown is null || AuthorityTrust.IsGood(shown, keys.Authorities()) || gate.IsKnown(shown))),
        })));
        var app = builder.Build();
        app.Use(Spans().ServeAsync);
        app.Use(gate.RemoteAsync);
        Dispatcher().MapPort(app);
        return app;
    }

    private Gate Gate() => new(
        () => Runtime?.Node.Local, () => Runtime?.Routes.FindManagementProxy(), () => Runtime?.Refusals,
        Journal, _time);

    private NodeDispatcher Dispatcher() => new(MachineRoutes(), () => Runtime?.Routes);

    private RequestSpans Spans() => new("agent", () => Runtime?.Node.Name.Value);

    private WebApplicationBuilder Builder() => Builder(_loggers);

    /// <summary>What every server of the agent begins with.</summary>
    internal static WebApplicationBuilder Builder(ILoggerFactory loggers)
    {
        // Empty: the other builders watch their folder for settings, and everything below it. A service's folder is /.
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddRoutingCore().AddSingleton(loggers);
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
            (kestrel.AddServerHeader, kestrel.Limits.MaxRequestBodySize, kestrel.Limits.MaxConcurrentConnections) = (false, 4 << 20, MostConnections));
        return builder;
    }
}
