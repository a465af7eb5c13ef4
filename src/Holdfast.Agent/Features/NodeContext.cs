using Holdfast.Agent.Events;
using Holdfast.Agent.Local;
using Holdfast.Agent.Logs;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Leash.Protocol;
using Holdfast.Store.Registry;
using Microsoft.Extensions.Logging;

namespace Holdfast.Agent.Features;

/// <summary>What every feature may use. It holds no feature, and only features take it.</summary>
internal sealed record NodeContext(
    LocalNode Local,
    AgentOptions Options,
    ILeash Leash,
    EventJournal Journal,
    LogKeeper Logs,
    INodeClock Clock,
    ClusterClock Time,
    ILoggerFactory Loggers
)
{
    public NodeCondition Condition { get; } = new(Local);

    public NodeName Name => Local.Name;

    public ClusterFeed Feed => Local.Feed;

    public ClusterRegistry Registry => Local.Registry;

    public string LogDirectory => Path.Combine(Options.StateDirectory, "log");

    public ILogger<T> Logger<T>() => Loggers.CreateLogger<T>();
}
