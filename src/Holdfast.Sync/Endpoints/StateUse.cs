namespace Holdfast.Sync.Endpoints;

/// <summary>How a sync would use the state of an endpoint.</summary>
/// <param name="IsWritten">False for the source of a one-way sync, which may keep its index in a cache.</param>
public sealed record StateUse(string SyncId, bool IsWritten);
