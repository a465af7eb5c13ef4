namespace Holdfast.Contracts.Nodes;

/// <summary>A warning of the cluster's status, with its next step.</summary>
public sealed record ClusterWarning(string Message, SuggestedAction? Action = null);
