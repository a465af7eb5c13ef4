using System.Collections.Immutable;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Replication;

namespace Holdfast.Simulation.Replication;

/// <summary>A WAL record. Its LSN is its index plus one, and no two have the same <paramref name="Id"/>.</summary>
internal readonly record struct WalRecord(int Id, int Timeline);

/// <summary>One member's data directory and PostgreSQL server.</summary>
internal sealed class ModelServer(NodeName node)
{
    public List<WalRecord> Wal { get; } = [];

    public string? CopyId { get; set; }

    public string SystemId { get; set; } = "";

    public bool IsRunning { get; set; }

    public bool IsWritable { get; set; }

    public bool AdmitsClients { get; set; }

    public long EndOfRecovery { get; set; }

    /// <summary>Gets or sets the standby names in the configuration file.</summary>
    public ImmutableArray<NodeName> Configured { get; set; } = [];

    /// <summary>Gets or sets the standby names in effect.</summary>
    public ImmutableArray<NodeName> Names { get; set; } = [];

    /// <summary>Gets what each standby last confirmed. An entry outlives its standby until it times out.</summary>
    public SortedDictionary<NodeName, long> Flushed { get; } = [];

    public WalPosition Position => new(Wal[^1].Timeline, Wal.Count);

    public CopyState? Copy => CopyId is null ? null : new(new(node, CopyId), SystemId, Position);

    public bool Has(long lsn, WalRecord record) => Wal.Count >= lsn && Wal[(int)lsn - 1] == record;

    public bool IsPrefixOf(ModelServer other) => other.Has(Wal.Count, Wal[^1]);

    public ImmutableArray<StandbyLink> Links(ImmutableArray<NodeName> named) =>
        [.. Flushed.Select(link => new StandbyLink(link.Key, link.Value, link.Value, true, named.Contains(link.Key)))];

    public void Kill()
    {
        (IsRunning, IsWritable, AdmitsClients, Configured, Names) = (false, false, false, [], []);
        Flushed.Clear();
    }

    public void Wipe()
    {
        Kill();
        CopyId = null;
        Wal.Clear();
    }
}
