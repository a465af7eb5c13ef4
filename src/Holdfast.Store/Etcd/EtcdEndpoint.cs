using Holdfast.Store.Etcd.Grpc;

namespace Holdfast.Store.Etcd;

/// <summary>One member as this client sees it.</summary>
internal sealed class EtcdEndpoint(Uri address, EtcdOptions options) : IDisposable
{
    private volatile EndpointHealth _health = EndpointHealth.Good;
    private ulong _term;
    private long _deliveredAt;

    /// <summary>Gets the connection.</summary>
    public GrpcChannel Channel { get; } = new(address, options);

    /// <summary>Gets or sets what the last call or heartbeat said.</summary>
    public EndpointHealth Health
    {
        get => _health;
        set => _health = value;
    }

    /// <summary>Gets the newest raft term it has told of.</summary>
    public ulong Term => Volatile.Read(ref _term);

    /// <summary>Takes note of a raft term.</summary>
    public void Saw(ulong term) => Volatile.Write(ref _term, Math.Max(term, Term));

    /// <summary>Gets the time since its watch delivered a commit; null if it never has.</summary>
    public TimeSpan? SinceDelivery => Volatile.Read(ref _deliveredAt) is not 0 and var at ? TimeProvider.System.GetElapsedTime(at) : null;

    /// <summary>Records that its watch delivered a commit, which shows as much as a heartbeat.</summary>
    public void OnDelivery(ulong term)
    {
        Saw(term);
        Volatile.Write(ref _deliveredAt, TimeProvider.System.GetTimestamp());
    }

    public void Dispose() => Channel.Dispose();
}

/// <summary>How willingly an endpoint is used: the lower the better.</summary>
internal enum EndpointHealth
{
    /// <summary>It answers and knows a leader.</summary>
    Good,

    /// <summary>It answers but knows no leader: an election, or it is cut off from its peers.</summary>
    Leaderless,

    /// <summary>It was good, but has skipped a heartbeat. It ranks behind a leaderless member, because it may be the leader that was lost.</summary>
    Unchecked,

    /// <summary>It cannot be reached or does not answer.</summary>
    Down,
}
