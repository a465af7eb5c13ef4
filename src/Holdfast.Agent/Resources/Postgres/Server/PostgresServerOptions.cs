using Holdfast.Cluster.Naming;
using Holdfast.Contracts.Helpers.Postgres;
using Holdfast.Leash.Protocol;

namespace Holdfast.Agent.Resources.Postgres.Server;

/// <summary>What stays the same while a member's server runs.</summary>
public sealed record PostgresServerOptions
{
    /// <summary>Gets a text that identifies the cluster for its whole life. It is written into the marker.</summary>
    public required string Cluster { get; init; }

    /// <summary>Gets the role, without a node.</summary>
    public required RoleName Role { get; init; }

    public required NodeName Node { get; init; }

    public required string DataDirectory { get; init; }

    public required int Port { get; init; }

    /// <summary>Gets <c>listen_addresses</c>.</summary>
    public string ListenAddresses { get; init; } = "*";

    /// <summary>Gets where local clients expect a socket. It is used if the account may write there.</summary>
    public string? ClientSocketDirectory { get; init; } = "/run/postgresql";

    /// <summary>Gets the operating system account.</summary>
    public required string User { get; init; }

    /// <summary>Gets the directory of PostgreSQL's programs; null for the data's version, or else the newest.</summary>
    public string? BinDirectory { get; init; }

    /// <summary>Gets or sets the credentials, which a rotation replaces.</summary>
    public required ServerCredentials Credentials { get; set; }

    public required ILeash Leash { get; init; }

    /// <summary>Gets the member instance's unit, in which the postmaster and every step run.</summary>
    public required string Unit { get; init; }

    /// <summary>Gets the member instance's warrant.</summary>
    public required Warrant Warrant { get; init; }

    /// <summary>Gets the agent's directory of this boot. See <see cref="RuntimeFiles"/>.</summary>
    public required string RunDirectory { get; init; }

    /// <summary>Gets the node's state directory. See <see cref="SavedState"/>.</summary>
    public required string StateDirectory { get; init; }

    public required string LogFile { get; init; }

    /// <summary>Gets the command that runs <c>holdfast</c>.</summary>
    public required IReadOnlyList<string> Holdfast { get; init; }

    public required TimeProvider Time { get; init; }

    /// <summary>Gets what records an event from its kind and message.</summary>
    public Action<string, string> AddEvent { get; init; } = (_, _) => { };
}
