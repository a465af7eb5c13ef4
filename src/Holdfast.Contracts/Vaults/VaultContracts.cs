using System.Text.Json.Serialization;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Contracts.Vaults;

/// <summary>GET /api/v1/vaults: one vault.</summary>
/// <param name="Location">A folder, or a <c>rest:</c>, <c>s3:</c>, <c>sftp:</c> or <c>rclone:</c> location.</param>
/// <param name="PasswordFile">An absolute path, or <c>sealed:ID</c> for a password that is sealed in the cluster.</param>
/// <param name="Node">The node that is asked about it; null for any.</param>
/// <param name="Snapshots">How many of its snapshots the catalogue has; null while the database is away.</param>
/// <param name="Listed">When its snapshots were listed last; each vault is listed once a day, and soon after it was made known.</param>
/// <param name="Trouble">Why they could not be listed the last time; null when they could.</param>
/// <param name="HasLogin">Whether a login for its server is kept.</param>
/// <param name="Revision">Which state of the vault's settings this is.</param>
/// <param name="SheetUnsaved">Whether the password is sealed and nobody has confirmed saving the recovery sheet.</param>
/// <param name="Status">The result of the last probe.</param>
/// <param name="StatusReason">Why it is unreachable; otherwise null.</param>
public sealed record VaultInfo(string Name, string Location, string PasswordFile, string? Node, long? Snapshots, DateTimeOffset? Listed, string? Trouble = null, bool HasLogin = false, string Revision = "", bool SheetUnsaved = false, VaultStatus Status = VaultStatus.Unknown, string? StatusReason = null);

/// <summary>PUT /api/v1/vaults/{name}</summary>
/// <param name="PasswordFile">The file with its password, at the same absolute path on every node. Null keeps the present password.</param>
/// <param name="Node">The node that is asked about it, where not every one reaches it; null for any.</param>
/// <param name="Login">The login for its server, S3's keys among them: kept sealed, given to jobs, restores and looks, and never shown. Null keeps the one that there is for this location; one with an empty user forgets it.</param>
/// <param name="Revision">The state that the change was made of: when it is another one meanwhile, nothing is changed. Null for whichever there is, <c>none</c> for a vault that must not be known yet.</param>
public sealed record VaultPut(string Location, string? PasswordFile = null, string? Node = null, VaultLogin? Login = null, string? Revision = null)
{
    /// <summary>Gets the vault's password, to be sealed in the cluster. It must open the vault, unless that is created.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? VaultPassword { get; init; }

    /// <summary>Gets whether a new vault is initialized. Without a password or password file, one is generated and sealed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Create { get; init; }

    public override string ToString() => VaultPlace.Split(Location ?? "").Place;
}

/// <summary>One entry of a folder in a snapshot.</summary>
/// <param name="Kind">file, directory, symlink …</param>
/// <param name="Size">Bytes.</param>
/// <param name="Mode">As <c>ls</c> writes it, in octal.</param>
/// <param name="Owner">User and group id.</param>
/// <param name="Problem">Why an entry inside an image cannot be read.</param>
public sealed record SnapshotFile(string Name, string Kind, long? Size, DateTimeOffset? Modified, string? Mode, string? Owner, string? Problem = null);

/// <summary>GET /api/v1/vaults/{name}/files: a file that was found.</summary>
/// <param name="Snapshot">In which snapshot.</param>
/// <param name="Kind">file, directory, symlink …</param>
/// <param name="Size">Bytes.</param>
/// <param name="SnapshotTime">When the snapshot was taken; null if the access node is too old to report it.</param>
public sealed record FoundFile(string Snapshot, string Path, string Kind, long? Size, DateTimeOffset? Modified,
    string Consistency = SnapshotRow.UnknownConsistency, DateTimeOffset? SnapshotTime = null);

/// <summary>GET /api/v1/snapshots/{id}/differences: a path that differs.</summary>
/// <param name="Kind">added, removed, modified or type.</param>
public sealed record DifferentFile(string Kind, string Path);

/// <summary>GET /api/v1/vaults/{name}/statistics</summary>
/// <param name="RestoreBytes">What all snapshots together would take on a disk.</param>
/// <param name="RestoreFiles">Files and directories in them.</param>
/// <param name="Blobs">Different pieces of content.</param>
/// <param name="RawBytes">What these take in the vault.</param>
/// <param name="UncompressedBytes">What they would take if they were not compressed.</param>
public sealed record VaultFigures(long Snapshots, long RestoreBytes, long RestoreFiles, long Blobs, long RawBytes, long UncompressedBytes);

/// <summary>POST /api/v1/restores: files of a snapshot, or a database.</summary>
/// <param name="Vault">The name of the vault.</param>
/// <param name="Snapshot">The snapshot; null for a database.</param>
/// <param name="Paths">What to restore of it; everything when it is empty.</param>
/// <param name="Target">Where to, on the node: a folder; of a database one that is empty or not there, of a dump a file.</param>
/// <param name="DryRun">Only says what would be done.</param>
/// <param name="Database">The database, and to which point; null for files.</param>
/// <param name="Overwrite">Confirms that files in the target may be overwritten. The default is true only for the target /.</param>
/// <param name="Inside">Whether the paths are those of the file systems inside a volume image.</param>
/// <param name="InsideOptions">With inside: other disks, LUKS keys and the format of the image.</param>
/// <param name="OwnershipByName">
/// True finds owners by name, and false keeps their numbers. By default, a number of another account stops the restore.
/// </param>
/// <param name="ReplaceSource">
/// Whether a PostgreSQL among the files keeps its links and settings at another path.
/// </param>
public sealed record RestoreAsked(string Vault, string? Snapshot, IReadOnlyList<string>? Paths, string Target, string Node, bool DryRun = false, DatabaseWanted? Database = null, bool? Overwrite = null, bool Inside = false,
    InsideOptions? InsideOptions = null, bool? OwnershipByName = null, bool ReplaceSource = false);

/// <summary>GET /api/v1/databases: a database in a vault.</summary>
/// <param name="Name">What its server is called.</param>
/// <param name="Engine">postgresql, mariadb or mysql.</param>
/// <param name="Id">Its identifier; several may have had the name.</param>
/// <param name="Latest">When the newest of its backups was made, of its log or of all of it.</param>
/// <param name="AnyPoint">Whether it can be restored to any time between its oldest base backup and its newest backup; else to the end of a base backup.</param>
/// <param name="Bases">Its base backups, the newest first.</param>
/// <param name="WalGaps">One sentence for each gap in the WAL between two base backups.</param>
public sealed record DatabaseInVault(string Name, string Engine, string Id, DateTimeOffset Latest, bool AnyPoint, IReadOnlyList<DatabaseBase> Bases, IReadOnlyList<string>? WalGaps = null);

/// <summary>A base backup of a database.</summary>
/// <param name="Bytes">What it holds.</param>
public sealed record DatabaseBase(string Snapshot, DateTimeOffset Taken, long Bytes, string Consistency = SnapshotRow.UnknownConsistency);

/// <summary>POST /api/v1/snapshots/{id}/tags</summary>
/// <param name="Add">Tags to add. Those that begin with <c>hf:</c> are the product's own, with requests of their own.</param>
/// <param name="Remove">Tags to take off.</param>
public sealed record TagsAsked(IReadOnlyList<string>? Add = null, IReadOnlyList<string>? Remove = null);

/// <summary>DELETE /api/v1/snapshots/{id}, and what changes one: the id that it has now, for a changed snapshot is written anew.</summary>
/// <param name="Id">The new id; null when it is gone, and when nothing had to be changed.</param>
public sealed record SnapshotDone(string Message, string? Id);

/// <summary>The answer: the job that restores, or what it would do.</summary>
/// <param name="Operation">The run's id in the history (<c>JOB:RUN</c>); null of a dry run.</param>
/// <param name="Job">The job.</param>
/// <param name="Changes">Of a dry run: what would be done, at most a thousand entries of it.</param>
/// <param name="Figures">Of a dry run: how much.</param>
/// <param name="Server">Of a dry run for PostgreSQL, if the node has its programs: how a role would run the restored server.</param>
/// <param name="ReusedTimelines">Of a database's dry run; null if the node is too old to report them.</param>
public sealed record RestoreAnswer(string? Operation, string? Job, string Reason, IReadOnlyList<RestoreStep>? Changes = null, IReadOnlyDictionary<string, long>? Figures = null, Helpers.Vaults.DatabaseServerProcess? Server = null,
    IReadOnlyList<string>? Notes = null, IReadOnlyList<string>? Warnings = null, string? StartCommand = null,
    IReadOnlyList<ReusedTimeline>? ReusedTimelines = null);

/// <summary>One thing that a restore would do.</summary>
/// <param name="Action">create, change, delete …</param>
public sealed record RestoreStep(string Path, string Action, long? Size);
