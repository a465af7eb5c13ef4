using Holdfast.Cluster.Naming;

namespace Holdfast.Cluster.Replication;

/// <summary>
/// One member's data directory. Every initialization, clone and rewind creates a new <paramref name="Id"/>, so that what
/// was recorded about an earlier directory on that node says nothing about this one.
/// </summary>
public sealed record DataCopy(NodeName Node, string Id);
