using Holdfast.Cluster.Replication;
using Holdfast.Contracts.Databases;

namespace Holdfast.Management.Tests.Databases;

/// <summary>The status of a database on a, b and c in typical situations.</summary>
internal static class SampleDatabase
{
    public static ReplicatedDatabase Healthy { get; } =
        new()
        {
            Name = "orders",
            Health = DatabaseHealth.Healthy,
            Problems = [],
            Primary = "a",
            Timeline = 2,
            AcceptsWrites = true,
            WritesBlocked = false,
            CanFailOver = true,
            Replication = ReplicationMode.Synchronous,
            OnStandbyLoss = StandbyLossPolicy.Block,
            SynchronousStandbys = 1,
            MaxLagBytes = 16 << 20,
            Port = 5432,
            HealthPort = null,
            Addresses = ["10.0.0.101"],
            ReadAddresses = [],
            ConnectionString = "host=10.0.0.101 port=5432 dbname=postgres sslmode=verify-full",
            Parameters = new Dictionary<string, string> { ["shared_buffers"] = "1GB", ["work_mem"] = "8MB" },
            PgHba = ["hostssl all all all scram-sha-256"],
            Members = [Member("a", "primary"), Standby("b") with { IsSynchronous = true }, Standby("c")],
            Promotions = [],
        };

    /// <summary>Gets the database after the loss of a, before another member is promoted.</summary>
    public static ReplicatedDatabase WithoutPrimary { get; } =
        Healthy with
        {
            Health = DatabaseHealth.Unavailable,
            Problems = ["No primary admits clients.", "Member a is down."],
            Primary = null,
            AcceptsWrites = false,
            CanFailOver = false,
            Members = [Member("a", "down"), Member("b", "standby"), Member("c", "standby")],
        };

    public static ReplicatedDatabase Degraded(DatabaseMember third) =>
        Healthy with
        {
            Health = DatabaseHealth.Degraded,
            Problems = [$"Member {third.Node} has a problem."],
            Members = [Healthy.Members[0], Healthy.Members[1], third],
        };

    public static DatabaseMember Standby(string node, long lag = 0) =>
        Member(node, "standby") with
        {
            IsStreaming = true,
            LagBytes = lag,
        };

    public static DatabaseMember Member(string node, string state) =>
        new()
        {
            Node = node,
            State = Enum.Parse<DatabaseMemberState>(state, ignoreCase: true),
            IsStale = state is "down" or "unknown",
            DataDirectory = "/var/lib/postgresql/holdfast/orders",
            Version = "15.8",
            Timeline = 2,
            Lsn = "0/3000148",
            PendingRestart = [],
            DivergedWal = [],
        };
}
