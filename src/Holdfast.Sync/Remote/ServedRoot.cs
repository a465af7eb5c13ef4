using Holdfast.Sync.Locking;
using Holdfast.Sync.Model;

namespace Holdfast.Sync.Remote;

/// <summary>What one connection serves: an endpoint, and its lock guard if it has one.</summary>
internal sealed record ServedRoot(ISyncEndpoint Endpoint, ILockPeer? Locks);
