using Holdfast.Cluster.Replication;
using Holdfast.Contracts.Helpers.Postgres;

namespace Holdfast.Agent.Resources.Postgres.Server;

/// <summary>Stops cloning a member whose new copies keep falling behind the primary's retained WAL before they stream.</summary>
internal sealed class CloneLoopGuard
{
    // One such clone may be due to a failover.
    private const int MaxClones = 2;

    private int _clones;
    private WalPosition? _connectedAt;
    private long? _maxSlotWalBytes;

    public void CountClone() => (_clones, _connectedAt) = (_clones + 1, null);

    public void Observe(ServerSample sample)
    {
        // A receiver shows as streaming for a moment also when its request is refused, so only progress counts.
        if (sample.StreamingFrom is not null && (_connectedAt ??= sample.Position) != sample.Position)
            _clones = 0;
    }

    public void Observe(ServerConfiguration configuration)
    {
        if (configuration.MaxSlotWalBytes > _maxSlotWalBytes)
            _clones = 0;
        _maxSlotWalBytes = configuration.MaxSlotWalBytes;
    }

    public void Check(Lineage lineage, SourceServer source)
    {
        if (lineage is Lineage.WalRemoved && _clones >= MaxClones)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "database.clone-outrun",
                $"After {_clones} clones in a row, {source.Node} removed the WAL that the new copy needed before it could stream.",
                "Raise 'max-slot-wal'. The member is then cloned again."
            );
        }
    }
}
