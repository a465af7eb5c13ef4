using Holdfast.Cluster.Naming;

namespace Holdfast.Store.Registry;

/// <summary>The keys of the cluster's records, relative to the store's root (DESIGN section 5).</summary>
public static class RegistryKeys
{
    public const string Nodes = "nodes/";
    public const string Leases = "leases/";
    public const string Roles = "roles/";
    public const string Placements = "placements/";
    public const string Statuses = "status/";
    public const string Healths = "health/";
    public const string Builds = "builds/";

    /// <summary>Which ping targets each node does not reach.</summary>
    public const string Reachability = "reachability/";

    /// <summary>What each node finds wrong with the systemd units of roles.</summary>
    public const string Services = "services/";

    /// <summary>Followed by <c>role/resource</c>: the device that a disk resource uses.</summary>
    public const string DeviceClaims = "devices/";

    /// <summary>Followed by <c>role/resource</c>: which data a resource had.</summary>
    public const string Data = "data/";

    /// <summary>The replicated disks, and which of their copies are current.</summary>
    public const string Disks = "disks/";

    /// <summary>Whom each node trusts to sign certificates.</summary>
    public const string Trusts = "trust/";
    public const string Secrets = "secrets/";
    public const string Tokens = "tokens/";
    public const string Jobs = "jobs/";
    public const string Ledgers = "ledger/";

    /// <summary>Where the open run of each job is.</summary>
    public const string Checkpoints = "checkpoints/";

    /// <summary>In which trace a run of each job is.</summary>
    public const string Traces = "traces/";

    /// <summary>Who is at work within each concurrency cap.</summary>
    public const string Caps = "caps/";

    /// <summary>Days under a name.</summary>
    public const string Calendars = "calendars/";

    /// <summary>Which nodes take no schedules.</summary>
    public const string Schedulers = "schedulers/";

    /// <summary>The state of the sessions, endpoint workers and trials of syncs.</summary>
    public const string SyncSessions = "sync-sessions/";
    public const string SyncEndpoints = "sync-endpoints/";
    public const string SyncTrials = "sync-trials/";

    /// <summary>The copies of each replicated role that may be promoted, and its members' reports.</summary>
    public const string Replications = "replication/";
    public const string Members = "members/";
    public const string Rewinds = "rewinds/";

    /// <summary>Followed by a role: its primary has yet to set the passwords that a revocation replaced.</summary>
    public const string PasswordChanges = "password-changes/";
    public const string DeletedDatabases = "deleted-databases/";
    public const string Vaults = "vaults/";

    /// <summary>The documents of the management service.</summary>
    public const string Management = "management/";
    public const string SettingsPrefix = "settings/";

    /// <summary>The name that the key of the cluster's authority is sealed under.</summary>
    public const string AuthorityName = "authority-key";

    /// <summary>The key of the cluster's authority, sealed.</summary>
    public const string AuthorityKey = Secrets + AuthorityName;

    /// <summary>The name that the key of the authority that will follow is sealed under.</summary>
    public const string NextAuthorityName = "next-authority-key";

    /// <summary>The key of the authority that will follow, sealed; only until everybody trusts it.</summary>
    public const string NextAuthorityKey = Secrets + NextAuthorityName;

    /// <summary>The name that the password of a node's power switch is sealed under.</summary>
    public static string PowerPasswordName(NodeName node) => $"power-{node}";

    /// <summary>The password of a node's power switch, sealed.</summary>
    public static string PowerPassword(NodeName node) => Secrets + PowerPasswordName(node);

    /// <summary>Followed by a node's name: its whole <c>power</c> setting, sealed, when that has secret options.</summary>
    public const string FenceOptions = Secrets + "fence-options.";

    public const string Audit = "audit/";

    /// <summary>What <c>holdfast doctor</c> tries commits with.</summary>
    public const string Doctor = "doctor/";

    /// <summary>What holds for the whole cluster.</summary>
    public const string Settings = "settings/cluster";

    /// <summary>Whom the cluster trusts to sign certificates, since its authority was first replaced.</summary>
    public const string Authority = "settings/authority";

    /// <summary>The certificates of evicted nodes.</summary>
    public const string Revoked = "settings/revoked";

    /// <summary>The cluster key since it was last rotated, sealed to each node.</summary>
    public const string ClusterKey = "settings/cluster-key";

    /// <summary>The public key to which backups seal the cluster's secrets.</summary>
    public const string RecoveryKey = "settings/recovery-key";

    /// <summary>The name that the site's own certificate for the console is sealed under.</summary>
    public const string ConsoleCertificateName = "console-certificate";

    /// <summary>That certificate with its key, sealed.</summary>
    public const string ConsoleCertificate = Secrets + ConsoleCertificateName;

    /// <summary>Who may do what.</summary>
    public const string Access = "settings/access";

    /// <summary>The one key that every planner commit compares and advances (leases rule 13).</summary>
    public const string Planner = "settings/planner";

    /// <summary>The credentials of replicated databases; the role's name follows.</summary>
    public const string DatabaseSecrets = Secrets + "postgresql.";

    /// <summary>Below <see cref="Secrets"/>: the secrets that environment variables refer to. The secret's name follows.</summary>
    public const string EnvironmentSecretPrefix = "environment.";

    /// <summary>The name of the environment secret under a key; null for any other key.</summary>
    public static string? EnvironmentSecretOf(string key) =>
        key.StartsWith(Secrets + EnvironmentSecretPrefix, StringComparison.Ordinal) ? key[(Secrets + EnvironmentSecretPrefix).Length..] : null;

    /// <summary>The names of the alert settings below <see cref="Management"/>.</summary>
    public const string AlertRules = "alert-rules", AlertChannels = "alert-channels", AlertMutes = "alert-mutes";

    /// <summary>Whether an alert about a store outage needs a record, so that every node keeps it in memory.</summary>
    public static bool IsAlertSetting(string key) =>
        key is Management + AlertRules or Management + AlertChannels or Management + AlertMutes || key.StartsWith(Secrets + "management.channel-", StringComparison.Ordinal);

    public static string Node(NodeName node) => Nodes + node.Value;

    public static string Lease(NodeName node) => Leases + node.Value;

    public static string Health(NodeName node) => Healths + node.Value;

    public static string Build(NodeName node) => Builds + node.Value;

    public static string Trust(NodeName node) => Trusts + node.Value;

    public static string Role(RoleName role) => Roles + role.Value;

    public static string Placement(RoleName role) => Placements + role.Value;

    public static string Replication(RoleName role) => Replications + role.Value;

    public static string Member(RoleName role, NodeName node) => Members + role.Role.On(node).Value;

    public static string Ledger(RoleName job) => Ledgers + job.Value;

    public static string Checkpoint(RoleName job) => Checkpoints + job.Value;

    public static string Trace(RoleName job) => Traces + job.Value;

    public static string Calendar(string name) => Calendars + name;

    public static string Scheduler(NodeName node) => Schedulers + node.Value;

    /// <param name="node">The node, of the group that is each node's own; null for the others.</param>
    public static string Cap(string group, NodeName? node) => node is null ? Caps + group : $"{Caps}{group}.{node}"; // No name has a full stop.

    /// <summary>Who began on a node that is set to run so many jobs at once.</summary>
    public static string JobsOf(NodeName node) => Cap("", node); // No group is called so.

    public static string Status(RoleName role) => Statuses + role.Value;
}
