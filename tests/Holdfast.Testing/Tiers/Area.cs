using System.Reflection;

namespace Holdfast.Testing;

/// <summary>The names that <c>./test --area</c> accepts. That script reads them from this file.</summary>
public static class Area
{
    /// <summary>Planner, leases, leash, roles, and the failures of nodes and networks.</summary>
    public const string Cluster = "cluster";

    /// <summary>Joining, eviction, certificates, deployment and the cluster stores.</summary>
    public const string Membership = "membership";

    /// <summary>Resource types, shared disks, fencing and SCSI reservations.</summary>
    public const string Resources = "resources";

    /// <summary>The package on Debian 12 and 13, with their own systemd, etcd and services.</summary>
    public const string Hosts = "hosts";

    /// <summary>Schedules, job workers and client machines.</summary>
    public const string Jobs = "jobs";

    /// <summary>Scheduled jobs whose owners fail around their due times.</summary>
    public const string JobCampaigns = "job-campaigns";

    /// <summary>Seeded cluster simulations.</summary>
    public const string Simulation = "simulation";

    /// <summary>The longest simulation: a cluster under random faults.</summary>
    public const string SimulationStorms = "simulation-storms";

    /// <summary>Vaults, backups and restores of files, images and databases.</summary>
    public const string Backup = "backup";

    /// <summary>Random kills of vault commands, and comparisons with restic.</summary>
    public const string BackupCampaigns = "backup-campaigns";

    /// <summary>Replicated PostgreSQL.</summary>
    public const string Postgres = "postgres";

    /// <summary>A replicated database with unusual settings, logical clients, failing disks and upgrades.</summary>
    public const string PostgresOperations = "postgres-operations";

    /// <summary>A replicated database under random faults.</summary>
    public const string PostgresFaults = "postgres-faults";

    /// <summary>Point-in-time recovery of MariaDB and MySQL.</summary>
    public const string MySql = "mysql";

    /// <summary>Backups of a real SQL Server, which you must provide (docs/reference/sql-server.md).</summary>
    public const string SqlServer = "sql-server";

    /// <summary>File sync.</summary>
    public const string Sync = "sync";

    /// <summary>File sync on mounted SMB and NFS shares, in a test VM.</summary>
    public const string SyncShares = "sync-shares";

    /// <summary>Instant restore, mounts, exports, iSCSI and VMs that start from a snapshot.</summary>
    public const string Instant = "instant";

    /// <summary>Files inside images, read by the helper VM.</summary>
    public const string Images = "images";

    /// <summary>Cluster shared volumes and the VMs on them.</summary>
    public const string Volumes = "volumes";

    /// <summary>File system stress tools on a shared volume under faults.</summary>
    public const string VolumeCampaigns = "volume-campaigns";

    /// <summary>Replicated disks, with DRBD on two emulated nodes.</summary>
    public const string ReplicatedDisks = "replicated-disks";

    /// <summary>Copies of replicated disks that return changed, and resyncs that fail, on emulated nodes.</summary>
    public const string ReplicatedResyncs = "replicated-resyncs";

    /// <summary>A backup, a failback and a rebuild of a replicated disk, on emulated nodes.</summary>
    public const string ReplicatedRecoveries = "replicated-recoveries";

    /// <summary>The guide "Two servers and a witness", on emulated Debian guests with systemd.</summary>
    public const string TwoServers = "two-servers";

    /// <summary>Disaster recovery plans, volume recovery and the appliance.</summary>
    public const string Disaster = "disaster";

    /// <summary>Every form of protected item in every stage, from its backup to a rebuild.</summary>
    public const string Contract = "contract";

    /// <summary>Lost storage and its failback, in a test VM.</summary>
    public const string DisasterStorage = "disaster-storage";

    /// <summary>Bare-metal recovery, in a test VM.</summary>
    public const string DisasterMachine = "disaster-machine";

    /// <summary>Lost nodes, lost sites and drills, with containers as nodes.</summary>
    public const string DisasterSite = "disaster-site";

    /// <summary>Lost storage and a lost site, with emulated guests as nodes.</summary>
    public const string DisasterGuests = "disaster-guests";

    /// <summary>A drill beside production, with emulated guests as nodes.</summary>
    public const string DisasterDrill = "disaster-drill";

    /// <summary>The replacement, loss and failback of a node, with emulated guests as nodes.</summary>
    public const string DisasterNodes = "disaster-nodes";

    /// <summary>The management service, REST API, console, and the command line as a whole.</summary>
    public const string Management = "management";

    /// <summary>The fleet server, its clients and scripts.</summary>
    public const string Fleet = "fleet";

    /// <summary>Compatibility with releases, rolling upgrades and packages.</summary>
    public const string Upgrade = "upgrade";

    /// <summary>The lab, the test runner and the test library. It also builds the benchmarks.</summary>
    public const string Tooling = "tooling";

    /// <summary>Gets every area's name.</summary>
    public static IReadOnlyList<string> All { get; } =
    [.. typeof(Area).GetFields(BindingFlags.Public | BindingFlags.Static).Select(one => (string)one.GetValue(null)!)];
}
