using Holdfast.Cluster.Replication;

namespace Holdfast.Agent.Resources.Postgres;

/// <summary>The name of the <c>postgresql</c> resource type and of its properties.</summary>
public static class PostgresKeys
{
    public const string Type = "postgresql";

    public const string Port = "port";
    public const string Data = MemberDirectories.DataKey;
    public const string User = "user";
    public const string Bin = "bin";
    public const string Replication = "replication";
    public const string OnStandbyLoss = "on-standby-loss";
    public const string SynchronousStandbys = "synchronous-standbys";
    public const string MaxLag = "max-lag";
    public const string MaxSlotWal = "max-slot-wal";
    public const string DivergedWalRetention = "diverged-wal-retention";
    public const string WriteTimeout = "write-timeout";
    public const string NeverPromote = "never-promote";
    public const string NeverSynchronous = "never-synchronous";
    public const string ApplyDelay = "apply-delay";
    public const string HealthPort = "health-port";
    public const string Adopt = "adopt";
    public const string AdoptData = MemberDirectories.AdoptedDataKey;
    public const string AdoptConfig = "adopt-config";
    public const string Restore = "restore";
    public const string CloneFrom = "clone-from";
    public const string Parameters = "parameters";
    public const string PgHba = "pg-hba";
}
