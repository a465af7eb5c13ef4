using System.Globalization;
using Holdfast.Model.Points;

namespace Holdfast.Vault.Snapshots;

/// <summary>Whether a backup read everything, or what had changed.</summary>
public enum SnapshotType
{
    /// <summary>Nothing is recorded: restic made it.</summary>
    Unknown,

    /// <summary>Everything was read.</summary>
    Full,

    /// <summary>What had not changed was taken from the snapshot before.</summary>
    Incremental,
}

/// <summary>What a snapshot holds beside the volumes that it names.</summary>
public enum SnapshotRest
{
    /// <summary>Nothing is recorded.</summary>
    Unknown,

    /// <summary>Nothing: it is those volumes, and goes on wherever they are.</summary>
    None,

    /// <summary>Something on shared volumes, but nothing of the node that made it.</summary>
    Shared,

    /// <summary>Something of the node that made it.</summary>
    Node,
}

/// <summary>What a snapshot says of itself that the restic format has no field for.</summary>
/// <remarks>
/// <c>restic tag</c> writes a snapshot anew: it drops JSON keys that it does not know, and <c>--set</c> drops every tag. The list of excludes is the one
/// free list that no restic command changes in a snapshot that is there, and nothing reads it to decide anything; so facts are entries of it that begin
/// with <c>hf:</c> (docs/design/vault.md). What an administrator may change, such as a hold, is a tag instead.
/// </remarks>
public sealed record SnapshotFacts
{
    private const string Prefix = "hf:";

    /// <summary>Gets what a snapshot made by restic says.</summary>
    public static SnapshotFacts None { get; } = new();

    public SnapshotType Type { get; init; }

    /// <summary>Gets the consistency of its data. Where its parts differ, it is that of the weakest.</summary>
    public SnapshotConsistency Consistency { get; init; }

    /// <summary>Gets the ID of the cluster that made it; null outside a cluster and in snapshots of earlier releases.</summary>
    public string? Cluster { get; init; }

    /// <summary>Gets the policy or job that made it; null for a command, a log and an earlier release.</summary>
    public string? Owner { get; init; }

    /// <summary>Gets the IDs of the histories that its item had adopted, so that the vault alone links them.</summary>
    public IReadOnlyList<string> FormerHistories { get; init; } = [];

    /// <summary>Gets the latest recoveries that took its data back, so that the vault alone knows of them.</summary>
    public IReadOnlyList<Fork> Forks { get; init; } = [];

    /// <summary>Gets the names of the users and groups in its ACLs, which themselves have only numbers.</summary>
    public IReadOnlyList<RecordedAccount> AclAccounts { get; init; } = [];

    /// <summary>Gets the data directory that a job's base backup was told to read.</summary>
    public string? Source { get; init; }

    /// <summary>Gets the time before which, as of this base backup, retention may leave gaps in the log.</summary>
    public DateTimeOffset? LogWindowStart { get; init; }

    /// <summary>Gets the suspect change that it follows, if nobody had accepted that.</summary>
    public Suspicion? Suspicion { get; init; }

    /// <summary>Gets the <see cref="Suspicion.Since"/> of the latest change that had been accepted.</summary>
    public DateTimeOffset? AcceptedChange { get; init; }

    /// <summary>Gets whether a recovery saved it before erasing a disk. Such a snapshot is only used when named by ID.</summary>
    public bool IsSafetyCopy { get; init; }

    /// <summary>Gets the fingerprint of the recovery key to which a manifest or machine backup seals the cluster's secrets.</summary>
    public string? RecoveryKey { get; init; }

    /// <summary>Gets whether something that should be in it could not be read.</summary>
    public bool IsIncomplete { get; init; }

    /// <summary>Gets the sources whose data the backup missed altogether. Such a snapshot is also incomplete.</summary>
    public IReadOnlyList<string> MissedSources { get; init; } = [];

    /// <summary>Gets the mount points of the disks and network shares below its sources.</summary>
    public IReadOnlyList<string> Mounts { get; init; } = [];

    /// <summary>Gets the data that has dropped out of its history, until someone accepts that.</summary>
    public IReadOnlyList<Dropout> Dropouts { get; init; } = [];

    /// <summary>Gets the first few files that kept changing while they were read, as printable paths.</summary>
    public IReadOnlyList<string> ChangedFiles { get; init; } = [];

    /// <summary>Gets what the backup skipped, as recorded. Read it with <see cref="SnapshotCoverage.Of"/>.</summary>
    public SnapshotCoverage? Coverage { get; init; }

    /// <summary>Gets the bytes that had changed since the snapshot before.</summary>
    public long? DeltaBytes { get; init; }

    /// <summary>Gets the bytes in use on what is protected.</summary>
    public long? UsedBytes { get; init; }

    /// <summary>Gets the node that made it; the host name of a shared volume's chain is not it.</summary>
    public string? Node { get; init; }

    /// <summary>Gets the ids of the volumes whose content it holds; of a shared volume what the cluster calls it, <c>ROLE/RESOURCE</c>.</summary>
    public IReadOnlyList<string> Volumes { get; init; } = [];

    /// <summary>Gets the device of each shared volume that it holds, as the role declared it then.</summary>
    public IReadOnlyList<(string Volume, string Device)> Devices { get; init; } = [];

    /// <summary>Gets the file system UUID of each role's disk that it has data from.</summary>
    public IReadOnlyList<(string Volume, string Uuid)> FileSystems { get; init; } = [];

    /// <summary>Gets the format of each role's disk that it holds whole.</summary>
    public IReadOnlyList<RecordedDisk> Disks { get; init; } = [];

    /// <summary>Gets what it holds beside them.</summary>
    public SnapshotRest Rest { get; init; }

    /// <summary>Gets the ids of the shared volumes that were present on the node then.</summary>
    public IReadOnlyList<string> SharedVolumes { get; init; } = [];

    /// <summary>Gets whether it is a machine backup: all local volumes, and a description of the machine.</summary>
    public bool IsMachine { get; init; }

    /// <summary>Gets the mount points that a machine backup read live, without a volume snapshot.</summary>
    public IReadOnlyList<string> LiveVolumes { get; init; } = [];

    /// <summary>Gets the consistency of each database among the files, by data directory. Other files can make the snapshot's lower.</summary>
    public IReadOnlyList<(string Path, SnapshotConsistency Consistency)> DataDirectories { get; init; } = [];

    /// <summary>Gets a record, as JSON, of each file that is the disk of a running VM and was read through qemu.</summary>
    public IReadOnlyList<string> VmDisks { get; init; } = [];

    /// <summary>Gets facts of a later version, kept when the snapshot is written again.</summary>
    public IReadOnlyList<string> Unknown { get; init; } = [];

    /// <summary>Whether an entry of the excludes is a fact.</summary>
    public static bool IsFact(string exclude) => exclude.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>Reads the facts among the excludes of a snapshot.</summary>
    public static SnapshotFacts Parse(IEnumerable<string> excludes)
    {
        var type = SnapshotType.Unknown;
        long? delta = null;
        long? used = null;
        string? node = null, cluster = null, recoveryKey = null, owner = null, source = null;
        DateTimeOffset? window = null, accepted = null;
        Suspicion? suspicion = null;
        List<string> former = [];
        List<string> mounts = [];
        List<Dropout> dropouts = [];
        List<Fork> forks = [];
        List<RecordedAccount> accounts = [];
        List<RecordedDisk> disks = [];
        var consistency = SnapshotConsistency.Unknown;
        var (incomplete, machine, safetyCopy) = (false, false, false);
        var rest = SnapshotRest.Unknown;
        List<string> volumes = [], shared = [], missed = [], live = [], vmDisks = [], changed = [], unknown = [];
        List<(string, SnapshotConsistency)> directories = [];
        List<(string, string)> devices = [], fileSystems = [];
        Dictionary<string, List<string>> coverage = [];
        foreach (var entry in excludes.Where(IsFact))
        {
            var equals = entry.IndexOf('=', StringComparison.Ordinal);
            var value = equals < 0 ? "" : Uri.UnescapeDataString(entry[(equals + 1)..]);
            switch (equals < 0 ? entry : entry[Prefix.Length..equals])
            {
                case "type" when value == "full": type = SnapshotType.Full; break;
                case "type" when value == "incremental": type = SnapshotType.Incremental; break;
                case "consistency" when ConsistencyNames.Parse(value) is { } level: consistency = level; break;
                case "cluster" when value.Length > 0: cluster = value; break;
                case "owner" when value.Length > 0: owner = value; break;
                case "former" when value.Length > 0: former.Add(value); break;
                case "fork" when value.Split(' ', 3) is [var from, var to, var item]
                    && TryTime(from, out var point) && TryTime(to, out var at):
                    forks.Add(new(item, point, at));
                    break;
                case "acl-account" when RecordedAccount.Parse(value) is { } account: accounts.Add(account); break;
                case "source" when value.Length > 0: source = value; break;
                case "log-window" when TryTime(value, out var start): window = start; break;
                case "suspect" when value.Split(' ') is [var text, var lastGood] && TryTime(text, out var since):
                    suspicion = new(since, lastGood);
                    break;
                case "accepted" when TryTime(value, out var change): accepted = change; break;
                case "recovery-key" when value.Length > 0: recoveryKey = value; break;
                case "safety-copy" when value == "yes": safetyCopy = true; break;
                case "incomplete" when value == "yes": incomplete = true; break;
                case "delta" when TryBytes(value, out var bytes): delta = bytes; break;
                case "used" when TryBytes(value, out var bytes): used = bytes; break;
                case "node" when value.Length > 0: node = value; break;
                case "rest" when RestOf(value) is { } known: rest = known; break;
                case "volume" when value.Length > 0: volumes.Add(value); break;
                case "device" when value.Split('=', 2) is [var volume, var device]: devices.Add((volume, device)); break;
                case "file-system" when value.Split('=', 2) is [var id, var uuid]: fileSystems.Add((id, uuid)); break;
                case "disk" when RecordedDisk.Parse(value) is { } disk: disks.Add(disk); break;
                case "shared-volume" when value.Length > 0: shared.Add(value); break;
                case "missed" when value.Length > 0: missed.Add(value); break;
                case "mount" when value.Length > 0: mounts.Add(value); break;
                case "dropped" when value.Split(' ', 4) is [var cause, var text, var lastId, var path]
                    && TryTime(text, out var since):
                    dropouts.Add(new(path, cause == "mount", since, lastId));
                    break;
                case "changed" when value.Length > 0: changed.Add(value); break;
                case "machine" when value == "yes": machine = true; break;
                case "live" when value.Length > 0: live.Add(value); break;
                case "data-directory" when value.Split(':', 2) is [var name, var path] && ConsistencyNames.Parse(name) is { } own: directories.Add((path, own)); break;
                case "vm-disk" when value.Length > 0: vmDisks.Add(value); break;
                case var key when SnapshotCoverage.HasKey(key):
                    coverage.TryAdd(key, []);
                    coverage[key].Add(value);
                    break;
                default: unknown.Add(entry); break;
            }
        }

        return new()
        {
            Type = type, IsIncomplete = incomplete, DeltaBytes = delta, UsedBytes = used, Node = node, Volumes = volumes, Rest = rest, SharedVolumes = shared, Unknown = unknown,
            DataDirectories = directories, VmDisks = vmDisks, IsMachine = machine, LiveVolumes = live, MissedSources = missed, Coverage = SnapshotCoverage.Parse(coverage),
            Consistency = consistency, Cluster = cluster, IsSafetyCopy = safetyCopy, Devices = devices, RecoveryKey = recoveryKey,
            FileSystems = fileSystems, ChangedFiles = changed, Disks = disks,
            Owner = owner, FormerHistories = former, Source = source, LogWindowStart = window,
            Suspicion = suspicion, AcceptedChange = accepted, Forks = forks, AclAccounts = accounts,
            Mounts = mounts, Dropouts = dropouts,
        };
    }

    /// <summary>The entries that say so; values are percent-encoded, so that no name can look like another fact.</summary>
    public IEnumerable<string> Format()
    {
        if (Type != SnapshotType.Unknown) yield return Fact("type", Type == SnapshotType.Full ? "full" : "incremental");
        if (Consistency != SnapshotConsistency.Unknown) yield return Fact("consistency", Consistency.ToName());
        if (Cluster is { } cluster) yield return Fact("cluster", cluster);
        if (Owner is { } owner) yield return Fact("owner", owner);
        foreach (var history in FormerHistories) yield return Fact("former", history);
        foreach (var fork in Forks) yield return Fact("fork", $"{fork.Point:O} {fork.At:O} {fork.Item}");
        foreach (var account in AclAccounts) yield return Fact("acl-account", account.Format());
        if (Source is { } directory) yield return Fact("source", directory);
        if (LogWindowStart is { } start) yield return Fact("log-window", $"{start:O}");
        if (Suspicion is { } suspicion) yield return Fact("suspect", $"{suspicion.Since:O} {suspicion.LastGood}");
        if (AcceptedChange is { } accepted) yield return Fact("accepted", $"{accepted:O}");
        if (RecoveryKey is { } key) yield return Fact("recovery-key", key);
        if (IsSafetyCopy) yield return Fact("safety-copy", "yes");
        if (IsIncomplete) yield return Fact("incomplete", "yes");
        if (DeltaBytes is { } delta) yield return Fact("delta", delta.ToString(CultureInfo.InvariantCulture));
        if (UsedBytes is { } used) yield return Fact("used", used.ToString(CultureInfo.InvariantCulture));
        if (Node is { } node) yield return Fact("node", node);
        foreach (var volume in Volumes) yield return Fact("volume", volume);
        foreach (var (volume, device) in Devices) yield return Fact("device", $"{volume}={device}");
        foreach (var (volume, uuid) in FileSystems) yield return Fact("file-system", $"{volume}={uuid}");
        foreach (var disk in Disks) yield return Fact("disk", disk.Format());
        if (Rest != SnapshotRest.Unknown) yield return Fact("rest", Rest switch { SnapshotRest.None => "none", SnapshotRest.Shared => "shared", _ => "node" });
        foreach (var volume in SharedVolumes) yield return Fact("shared-volume", volume);
        foreach (var source in MissedSources) yield return Fact("missed", source);
        foreach (var mount in Mounts) yield return Fact("mount", mount);
        foreach (var (path, isMount, since, lastId) in Dropouts)
            yield return Fact("dropped", $"{(isMount ? "mount" : "rule")} {since:O} {lastId} {path}");
        foreach (var file in ChangedFiles) yield return Fact("changed", file);
        if (IsMachine) yield return Fact("machine", "yes");
        foreach (var volume in LiveVolumes) yield return Fact("live", volume);
        foreach (var (path, level) in DataDirectories) yield return Fact("data-directory", $"{level.ToName()}:{path}");
        foreach (var disk in VmDisks) yield return Fact("vm-disk", disk);
        foreach (var entry in Coverage?.Format(Fact) ?? []) yield return entry;
        foreach (var entry in Unknown) yield return entry;
    }

    // Lists have no value equality of their own, and facts are compared by what they say.
    public bool Equals(SnapshotFacts? other) => other is not null && Format().SequenceEqual(other.Format());

    public override int GetHashCode() => Format().Aggregate(0, HashCode.Combine);

    private static string Fact(string key, string value) => $"{Prefix}{key}={Uri.EscapeDataString(value)}";

    private static SnapshotRest? RestOf(string value) => value switch { "none" => SnapshotRest.None, "shared" => SnapshotRest.Shared, "node" => SnapshotRest.Node, _ => null };

    private static bool TryTime(string value, out DateTimeOffset time) =>
        DateTimeOffset.TryParseExact(value, "O", CultureInfo.InvariantCulture, DateTimeStyles.None, out time);

    private static bool TryBytes(string value, out long bytes) => long.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out bytes);
}
