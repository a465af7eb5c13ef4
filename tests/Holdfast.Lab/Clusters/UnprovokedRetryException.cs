namespace Holdfast.Lab.Clusters;

/// <summary>The store was unavailable or a role went elsewhere, although no fault was injected.</summary>
public sealed class UnprovokedRetryException(string message) : Exception(message);
