using System.Collections.Immutable;
using Holdfast.Cluster.Naming;

namespace Holdfast.Cluster.Data;

/// <summary>What a node found instead of the recorded data.</summary>
/// <param name="Found">The IDs of the other data; empty if there was none.</param>
public sealed record DataMismatch(NodeName Node, ImmutableArray<string> Found);
