using Holdfast.Agent.Jobs;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Leash.Protocol;

namespace Holdfast.Agent.Syncs;

/// <summary>A sync worker under the leash that belongs to no role. It still ends with the node's lease.</summary>
internal sealed class WorkerUnit(SyncContext node, string id)
{
    /// <summary>The role in the warrants of all of them. No real role has such a name.</summary>
    private const string Role = "@sync";

    // An endpoint is crash-safe, and a role's unmount may be waiting for it.
    private static readonly TimeSpan StopGrace = TimeSpan.FromMilliseconds(500);

    private volatile LeashEvent.UnitExited? _exited;
    private volatile Started? _started;

    private string Name { get; } = $"{Role}/{id}";

    /// <summary>Gets the exit code of a worker that has exited by itself.</summary>
    public int? ExitCode => _exited is { } exited && exited.ProcessId == _started?.ProcessId ? exited.ExitCode : null;

    /// <summary>The ID of the worker in a unit of the leash; null for any other unit.</summary>
    public static string? IdOf(string unit) => unit.Split('/') is [Role, var worker] ? worker : null;

    /// <summary>Whether it was started with this tag and incarnation, and not stopped. It may have exited.</summary>
    public bool WasStarted(string tag, long incarnation) =>
        _started is { } started && (started.Tag, started.Incarnation) == (tag, incarnation);

    public void Adopt(HeldUnit held, long incarnation) =>
        _started = held.ProcessId > 0 ? new(held.ProcessId, held.Tag, incarnation) : null;

    public void OnExit(LeashEvent.UnitExited exited) => _exited = exited;

    /// <param name="user">Null for the agent's own account.</param>
    public async Task StartAsync(
        string kind,
        string? user,
        string socket,
        string logFile,
        string tag,
        long incarnation,
        CancellationToken cancellationToken
    )
    {
        _exited = null;
        var request = new StartRequest
        {
            Unit = Name,
            Warrant = new Warrant(Role, incarnation, default),
            Command = [Environment.ProcessPath!, "worker", kind],
            Environment = [$"HOLDFAST_NODE={node.Name}", .. JobFiles.SyncEnvironment(socket)],
            User = user,
            LogFile = logFile,
            Tag = tag,
        };
        _started = new(await node.Leash.StartAsync(request, cancellationToken), tag, incarnation);
    }

    /// <summary>Returns when the unit is verified gone, whoever started it.</summary>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        await node.Leash.StopAsync(Name, SignalNames.Terminate, StopGrace, cancellationToken);
        _started = null;
    }

    private sealed record Started(int ProcessId, string Tag, long Incarnation);
}
