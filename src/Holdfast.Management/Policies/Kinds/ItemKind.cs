using System.Collections.Immutable;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Coverage;
using Holdfast.Management.Repository.Rows;
using Holdfast.Model.Items;

namespace Holdfast.Management.Policies.Kinds;

/// <summary>
/// One kind of protected item, on nodes and on fleet machines: its keys, where it is found, its jobs, which
/// snapshots hold it, and the stages that it supports. The defaults are those of files. Restores and rebuilds follow
/// from the job that it chooses.
/// </summary>
public abstract class ItemKind
{
    /// <summary>Gets its value in the API; null if only fleet machines have it.</summary>
    public abstract ThingKind? Type { get; }

    /// <summary>Gets its YAML key, which also begins the keys of its items. Job names depend on it.</summary>
    public abstract string Word { get; }

    /// <summary>Gets the YAML key that the manual uses, if that is another one.</summary>
    public virtual string DocumentedWord => Word;

    /// <summary>Gets its name in the fleet protocol; null if fleet machines cannot have it.</summary>
    public virtual string? FleetWord => null;

    /// <summary>Gets its forms on nodes, each with the stages that it supports.</summary>
    public abstract IReadOnlyList<ItemForm> Forms { get; }

    /// <summary>Gets its form on fleet machines; null if they cannot have it.</summary>
    public virtual ItemForm? FleetForm => null;

    /// <summary>Gets the optional keys that apply to it.</summary>
    internal abstract ItemKeys Keys { get; }

    /// <summary>Gets the kind of its backup job.</summary>
    internal virtual string JobKind => "backup";

    /// <summary>Gets whether its name is that of a node, which a rebuild may change.</summary>
    public virtual bool IsNamedAfterNode => false;

    /// <summary>Gets whether a test restore can boot it.</summary>
    internal virtual bool CanBoot => false;

    /// <summary>Gets whether its backup reads files, so that it needs a volume snapshot to be consistent.</summary>
    internal virtual bool ReadsFiles => true;

    /// <summary>Gets whether its backup leaves out the file systems that are mounted below its paths.</summary>
    internal virtual bool StaysOnOneFileSystem => true;

    /// <summary>Gets whether its backup leaves out its own vault without being told.</summary>
    internal virtual bool SkipsVault => !ReadsFiles;

    /// <summary>Gets whether its paths are whatever is mounted now, so that losing one may be a fault.</summary>
    internal virtual bool FollowsMounts => false;

    /// <summary>Whether an item of a policy is of this kind.</summary>
    internal virtual bool Matches(PolicyThing item) => item.Kind == Type;

    /// <summary>Whether a fleet item is of this kind.</summary>
    internal virtual bool Matches(PolicyFleetItem item) => false;

    /// <summary>Checks what <see cref="Keys"/> does not express.</summary>
    /// <param name="report">Takes the key within the item, and the problem.</param>
    internal virtual void Validate(PolicyThing item, Action<string, string> report) { }

    /// <inheritdoc cref="Validate(PolicyThing, Action{string, string})"/>
    internal virtual void Validate(PolicyFleetItem item, Action<string, string> report) { }

    /// <summary>Returns what it requires of a policy that has such an item.</summary>
    internal virtual IEnumerable<PolicyProblem> Validate(Policy policy) => [];

    /// <summary>
    /// Returns the keys that earlier releases would refuse, each with the record format that it needs.
    /// </summary>
    internal virtual IEnumerable<(string Key, int Format)> FindNewKeys(PolicyThing item) => [];

    /// <inheritdoc cref="FindNewKeys(PolicyThing)"/>
    internal virtual IEnumerable<(string Key, int Format)> FindNewKeys(PolicyFleetItem item) => [];

    /// <summary>Returns what an item means among what there is.</summary>
    internal abstract IEnumerable<ProtectedThing> Find(PolicyThing item, PolicyInventory inventory);

    /// <summary>Returns what an item may also mean, where a node has not reported its inventory.</summary>
    internal virtual IEnumerable<UntoldThing> FindUntold(PolicyThing item, PolicyInventory inventory) => [];

    /// <summary>Returns an item with a made-up place, to check a policy without a cluster.</summary>
    internal virtual ProtectedThing StandIn(PolicyThing item) =>
        Create(item.Name, item.Node is not null || IsNamedAfterNode ? "node" : null, item.With, ["/"], item.Exclude);

    /// <summary>Returns which of the <see cref="Forms"/> an item has.</summary>
    internal virtual ItemForm FormOf(ProtectedThing item, Policy policy, PolicyInventory inventory) => Forms[0];

    internal ItemId IdOf(ProtectedThing item) =>
        new(Word, item.Name, item.Node, Keys.HasFlag(ItemKeys.With) ? item.Role : null);

    /// <summary>Returns the paths that a preview asks the node about.</summary>
    internal virtual IEnumerable<string> ProbedPaths(ProtectedThing item) => [];

    /// <summary>Returns what a preview measures to estimate the item's size; null if that cannot be measured.</summary>
    internal virtual SourceQuery? SourceOf(ProtectedThing item, PolicyInventory inventory) =>
        ReadsFiles ? new(item.Paths, item.Exclude, item.Exclusions, StaysOnOneFileSystem) : null;

    /// <summary>Adds its own keys to a backup job that has its vault and its place.</summary>
    internal virtual JobText Backup(JobText job, Policy policy, ProtectedThing item) =>
        job.Add(policy.Schedule)
            .Add("consistency", policy.Consistency)
            .Add("allow-empty", item.AllowEmpty ? "on" : null)
            .With(files => AddSources(files, item))
            .Add("exclude", item.Exclude)
            .Add(item.Exclusions)
            .Add("tags", TagsOf(item));

    /// <summary>
    /// Adds its own keys to a log job. Null if the item has no log, or if that goes to another vault.
    /// </summary>
    internal virtual JobText? Log(JobText job, Policy policy, ProtectedThing item, PolicyVault vault) => null;

    /// <summary>Returns the host of its snapshots, by which its prune and verification jobs select them.</summary>
    internal virtual string HostOf(ProtectedThing item, string backupJob) => backupJob;

    /// <summary>Returns the data that a restore point of the item must hold.</summary>
    internal virtual DataItem DataOf(ProtectedThing item, ClusterTopology topology) =>
        topology.Place(new(Word, item.Name, []) { Class = this }, item.Node, item.Role, item.Paths);

    /// <summary>Whether a snapshot holds the data of an item of this kind.</summary>
    internal virtual bool Holds(SnapshotContent content, DataItem item) => SnapshotMatcher.HoldsFiles(content, item);

    /// <summary>Returns the sources of a fleet job, and the name of the file or database that it saves.</summary>
    internal virtual (IReadOnlyList<string> Paths, string? File, string? Engine) FleetSource(PolicyFleetItem item) =>
        (item.Paths, item.File, null);

    private protected static string[] TagsOf(ProtectedThing item) => [PolicyJobKeys.TagOf(item.Key)];

    private protected virtual JobText AddSources(JobText job, ProtectedThing item) =>
        job.Add("paths", item.Paths).Add("one-file-system", StaysOnOneFileSystem ? "on" : null);

    private protected ProtectedThing Create(
        string name,
        string? node,
        string? role,
        ImmutableArray<string> paths,
        ImmutableArray<string> exclude
    ) => new(Type!.Value, name, node, role, paths, exclude) { Class = this };
}
