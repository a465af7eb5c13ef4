using Holdfast.Agent.Events;
using Holdfast.Agent.Jobs;
using Holdfast.Agent.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Leash.Protocol;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Syncs;

/// <summary>What the syncs use of their node.</summary>
internal sealed record SyncContext(
    NodeName Name,
    ClusterRegistry Registry,
    ClusterFeed Feed,
    ILeash Leash,
    Func<LeaseStanding> Standing,
    JobFiles Files,
    LeavingDisks Leaving,
    string LogDirectory,
    EventJournal Journal,
    TimeProvider Time
);
