using Holdfast.Cluster.Syncs;

namespace Holdfast.Contracts.Jobs;

/// <summary>The session of a <c>kind: Sync</c>. It has no keys: the agent sends it a <see cref="SyncSpec"/>.</summary>
public sealed record SyncJob : JobOptions
{
    public static JobKind<SyncJob> Kind { get; } = new(SyncSpec.JobKind, [], _ => new()) { SinceFormat = 2 };
}
