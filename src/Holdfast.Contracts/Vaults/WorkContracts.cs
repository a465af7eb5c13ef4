namespace Holdfast.Contracts.Vaults;

/// <summary>GET /api/v1/vaults/{name}/keys: a password that opens a vault, without it.</summary>
/// <param name="User">Who made it.</param>
/// <param name="Host">On which machine.</param>
/// <param name="Current">Whether the vault is opened with it here.</param>
public sealed record VaultKey(string Id, string User, string Host, DateTimeOffset? Created, bool Current);

/// <summary>POST /api/v1/vaults/{name}/keys</summary>
/// <param name="Password">The password. Null when a file has it.</param>
/// <param name="PasswordFile">The file with it, at the same absolute path on every node.</param>
/// <param name="Use">The cluster opens the vault with the new key from now on; the old password goes on opening it until its key is removed. Without a file, the password is sealed in the cluster, and generated if none is given.</param>
public sealed record KeyAsked(string? Password = null, string? PasswordFile = null, bool Use = false);

/// <summary>POST /api/v1/vaults/{name}/create</summary>
/// <param name="Like">The vault that it shall cut files like, so that copies between the two share content.</param>
public sealed record CreateAsked(string? Like = null);

/// <summary>POST /api/v1/vaults/{name}/unlock</summary>
/// <param name="All">Also locks of who may be at work: what they are writing will be given up.</param>
public sealed record UnlockAsked(bool All = false);

/// <summary>POST /api/v1/vaults/{name}/verify</summary>
/// <param name="Snapshot">The ID of a snapshot of files, of an image, or of a database's base backup.</param>
/// <param name="Scratch">A directory on the node with room for the whole snapshot.</param>
/// <param name="Node">The node that restores it; null for the vault's own.</param>
public sealed record VerifyRequest(string Snapshot, string Scratch, string? Node = null);

/// <summary>POST /api/v1/vaults/{name}/check</summary>
/// <param name="Read">How much of the data is read and compared: 100%, 10%, 50G or 1/7; null for none, then only what is listed is compared.</param>
/// <param name="Node">Where; null for the vault's own, or any that is up.</param>
public sealed record CheckAsked(string? Read = null, string? Node = null);

/// <summary>POST /api/v1/vaults/{name}/prune and /empty-trash</summary>
/// <param name="MaxUnused">How much unused data may stay: 5% (the default), 200M or unlimited.</param>
/// <param name="Node">Where; null for the vault's own, or any that is up.</param>
/// <param name="DryRun">Only says what would be done.</param>
public sealed record PruneAsked(string? MaxUnused = null, string? Node = null, bool DryRun = false);

/// <summary>POST /api/v1/vaults/{name}/forget</summary>
/// <param name="Keep">What stays of each group: last, hourly, daily, weekly, monthly, yearly (numbers, or unlimited), within and within-hourly to within-yearly (2y5m7d3h), tag.</param>
/// <param name="GroupBy">What the rules apply to separately: host, paths, tags, volumes, separated by commas; host,paths by default.</param>
/// <param name="Host">Only the snapshots of this host; null for all.</param>
/// <param name="Delay">How long they can be brought back, such as 30d; 0s for not at all, 7d by default.</param>
/// <param name="Node">Where; null for the vault's own, or any that is up.</param>
/// <param name="DryRun">Only says what would be done.</param>
public sealed record ForgetAsked(IReadOnlyDictionary<string, string> Keep, string? GroupBy = null,
    string? Host = null, string? Delay = null, string? Node = null, bool DryRun = false)
{
    /// <summary>Gets whether the rules also remove snapshots that a policy keeps.</summary>
    public bool IgnorePolicies { get; init; }
}

/// <summary>POST /api/v1/vaults/{name}/copy</summary>
/// <param name="From">The vault that is copied from, by its name.</param>
/// <param name="Snapshots">The ids of the snapshots; all when it is empty.</param>
/// <param name="Node">Where; null for the vault's own, or any that is up. It has to reach both.</param>
public sealed record CopyAsked(string From, IReadOnlyList<string>? Snapshots = null, string? Node = null);

/// <summary>POST /api/v1/vaults/{name}/seed</summary>
/// <param name="From">The vault that is copied from, by its name.</param>
/// <param name="Nodes">The nodes that must have a complete backup; all that made one when it is empty.</param>
/// <param name="SharedVolumes">The shared volumes that must have one; all that were present at any backup when it is empty.</param>
/// <param name="Node">Where; null for the vault's own, or any that is up. It has to reach both.</param>
/// <param name="DryRun">Only says what would be copied, and what is missing.</param>
public sealed record SeedAsked(string From, IReadOnlyList<string>? Nodes = null, IReadOnlyList<string>? SharedVolumes = null, string? Node = null, bool DryRun = false);

/// <summary>POST /api/v1/vaults/{name}/repair</summary>
/// <param name="Part">heal, index, packs or snapshots; in this order.</param>
/// <param name="Packs">Of packs: the ids of the damaged ones, as a check names them.</param>
/// <param name="Snapshots">Of snapshots: their ids; all when it is empty.</param>
/// <param name="All">Of the index: reads the headers of all packs; of snapshots: forgets each of which a repaired form was written.</param>
/// <param name="Node">Where; null for the vault's own, or any that is up.</param>
/// <param name="DryRun">Only says what would be done.</param>
/// <param name="From">Of heal: the name of a vault that has a copy of the data.</param>
public sealed record RepairAsked(
    string Part, IReadOnlyList<string>? Packs = null, IReadOnlyList<string>? Snapshots = null, bool All = false,
    string? Node = null, bool DryRun = false, string? From = null);

/// <summary>What is worked on a vault: the job that does it, or what it would do.</summary>
/// <param name="Operation">The run's id in the history (<c>JOB:RUN</c>); null of a dry run.</param>
/// <param name="Job">The job; it is deleted a week after its run.</param>
/// <param name="Reason">One sentence.</param>
/// <param name="Snapshots">Of a dry run that forgets: every snapshot, and whether it stays.</param>
/// <param name="Found">Of a dry run that repairs: what is wrong; of a seed: what is missing.</param>
/// <param name="Figures">Of a dry run: how much.</param>
/// <param name="DamagedSnapshots">IDs, from a dry run that repairs snapshots; null from an older node.</param>
public sealed record VaultWorkAnswer(string? Operation, string? Job, string Reason, IReadOnlyList<JudgedSnapshot>? Snapshots = null, IReadOnlyList<string>? Found = null, IReadOnlyDictionary<string, long>? Figures = null,
    IReadOnlyList<string>? DamagedSnapshots = null);

/// <summary>A snapshot as rules judge it.</summary>
/// <param name="Stays">Whether it stays.</param>
/// <param name="Because">The rules that it stays for.</param>
public sealed record JudgedSnapshot(string Id, DateTimeOffset Taken, string Host, IReadOnlyList<string> Paths, bool Stays, IReadOnlyList<string> Because, string Consistency = History.SnapshotRow.UnknownConsistency, bool SafetyCopy = false);
