using System.Collections.Immutable;
using Holdfast.Cluster.Naming;

namespace Holdfast.Agent.Resources.Postgres.Server;

/// <summary>The server to stream from.</summary>
public sealed record Upstream(NodeName Node, string Host);

/// <summary>The part of a member's configuration that changes while it runs.</summary>
public sealed record ServerConfiguration
{
    public Upstream? Upstream { get; init; }

    /// <summary>Gets the standbys that every commit waits for.</summary>
    public ImmutableArray<NodeName> SynchronousStandbys { get; init; } = [];

    /// <summary>Gets whether clients may connect (replication rule 8). Members and the agent always may.</summary>
    public bool AdmitsClients { get; init; }

    /// <summary>Gets the user's parameters.</summary>
    public IReadOnlyDictionary<string, string> Parameters { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>Gets the user's <c>pg_hba.conf</c> lines.</summary>
    public ImmutableArray<string> HbaLines { get; init; } = [];

    /// <summary>Gets further managed settings, such as those for archiving. They override the user's.</summary>
    public IReadOnlyDictionary<string, string> Managed { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>Gets settings that follow the user's. Unlike managed ones, a user's value for them is no problem.</summary>
    public IReadOnlyDictionary<string, string> Overrides { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>Gets whether the primary can restart with lower limits, which needs replication rule 15.</summary>
    public bool MayLowerLimits { get; init; }

    /// <summary>Gets <c>max_slot_wal_keep_size</c>.</summary>
    public long MaxSlotWalBytes { get; init; } = 4L << 30;

    /// <summary>Gets the tag with which the leash holds a postmaster that is started with this configuration.</summary>
    public string Tag { get; init; } = "";

    /// <summary>Gets the server's certificate and key as PEM.</summary>
    public required ServerCertificate Certificate { get; init; }
}

/// <summary>A server certificate and its private key, as PEM.</summary>
public sealed record ServerCertificate(string CertificatePem, string KeyPem)
{
    public override string ToString() => nameof(ServerCertificate);
}
