namespace Holdfast.Contracts.Nodes;

/// <summary>Where a node keeps its state.</summary>
public static class NodePaths
{
    public const string DefaultState = "/var/lib/holdfast";
}
