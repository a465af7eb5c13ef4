using System.Collections.Immutable;
using Holdfast.Cluster.Naming;
using Holdfast.Configuration;
using Holdfast.Contracts.Policies;

namespace Holdfast.Management.Policies;

/// <summary>Finds what a policy means among what there is.</summary>
internal static class ThingResolver
{
    // What the kernel makes up, and what nobody wants back.
    private static readonly string[] NotFiles = ["/dev/*", "/proc/*", "/run/*", "/sys/*", "/tmp/*", "/var/tmp/*"];

    /// <summary>The things that a policy protects, each once, and those of which nobody can say whether it does.</summary>
    public static (ImmutableArray<ProtectedThing> Things, ImmutableArray<UntoldThing> Untold) Resolve(Policy policy, PolicyInventory inventory, ICollection<PolicyProblem> problems, ICollection<PolicyProblem> warnings)
    {
        var found = new SortedDictionary<string, ProtectedThing>(StringComparer.Ordinal);
        var untold = new List<UntoldThing>();
        for (var i = 0; i < policy.Things.Length; i++)
        {
            var (thing, field) = (WithNormalizedNode(policy.Things[i]), $"things[{i}]");
            if (thing.With is { } role && !inventory.Roles.Contains(role))
            {
                problems.Add(new($"{field}.with", Unknown("role", role, inventory.Roles)));
                continue;
            }

            if (thing.Node is { } node && !Pattern.IsPattern(node) && inventory.Nodes.All(known => known.Name != node))
            {
                problems.Add(new($"{field}.node", Unknown("node", node, inventory.Nodes.Select(known => known.Name))));
                continue;
            }

            var (some, unclear) = (Find(thing, inventory).ToList(), UntoldOf(thing, inventory).ToList());
            untold.AddRange(unclear);
            foreach (var one in unclear)
                warnings.Add(new(field, $"the inventory of {one.Node ?? one.Name} is not available yet. Existing jobs are unchanged, and new jobs are created once it is. Apply the policy again then to update existing jobs."));
            if (some.Count == 0 && unclear.Count == 0) TellNothing(thing, field, inventory, problems, warnings);
            foreach (var warning in RoleDiskWarnings(some, inventory))
                warnings.Add(new(field, warning));
            foreach (var one in some)
            {
                if (one.Node is { } at && inventory.Nodes.FirstOrDefault(known => known.Name == at) is { RunsJobs: false })
                    problems.Add(new(field, $"matches {one.Key}, but {at} cannot run jobs; remove the item, or make {at} a member."));
                if (found.TryGetValue(one.Key, out var twin) && (twin.SqlServer ?? thing.SqlServer) is not null)
                    problems.Add(new(field, $"repeats {one.Name}. Each sql-server item needs its own directory."));
                if (twin?.Server is { } first && one.Server is { } second && first.Data != second.Data)
                    problems.Add(new(field, $"repeats the name {one.Name}. Give each database server its own."));
                found[one.Key] = one with { AllowEmpty = thing.AllowEmpty == true, SqlServer = thing.SqlServer };
            }
        }

        return ([.. found.Values], [.. untold]);
    }

    // A role's disk is also among the volumes of its present owner, but a volume's job stays on that node.
    private static IEnumerable<string> RoleDiskWarnings(List<ProtectedThing> items, PolicyInventory inventory) =>
        from item in items
        where item.Kind == ThingKind.Volume
        from volume in inventory.Things
        where volume.SharedVolumeId is not null && (volume.Node, volume.Name) == (item.Node, item.Name)
        from disk in inventory.Things
        where disk.Kind == ThingKind.SharedVolume && disk.Name == volume.SharedVolumeId
        select $"matches {item.Name} on {item.Node}, a disk of role {disk.Role}, so its backup fails when the role "
            + $"moves. Use 'shared-volume: {disk.Name}' to follow the role.";

    private static PolicyThing WithNormalizedNode(PolicyThing thing) =>
        thing with { Node = NodeName.Normalize(thing.Node), Name = thing.Kind is ThingKind.Node or ThingKind.Machine ? NodeName.Normalize(thing.Name) : thing.Name };

    private static IEnumerable<UntoldThing> UntoldOf(PolicyThing thing, PolicyInventory inventory) => thing.Kind switch
    {
        ThingKind.Volume => inventory.Nodes.Where(node => node is { RunsJobs: true, Told: false } && (thing.Node is null || Pattern.Matches(thing.Node, node.Name))).Select(node => new UntoldThing(thing.Kind, thing.Name, node.Name)),
        ThingKind.Node => inventory.Nodes.Where(node => node is { RunsJobs: true, Told: false } && Pattern.Matches(thing.Name, node.Name)).Select(node => new UntoldThing(thing.Kind, node.Name, node.Name)),
        ThingKind.Cluster when inventory.Things.All(known => known.Kind != ThingKind.Cluster) => [new UntoldThing(thing.Kind, thing.Name, null)],
        ThingKind.SharedVolume when !inventory.KnowsShared => [new UntoldThing(thing.Kind, thing.Name, null)],
        // Whether it has the file system that is meant is told by whoever it was attached to.
        ThingKind.SharedVolume when !thing.FileSystems.IsEmpty =>
            inventory.Things.Where(known => known.Kind == thing.Kind && known.FileSystem is null && Pattern.Matches(thing.Name, known.Name)).Select(known => new UntoldThing(thing.Kind, known.Name, null)),
        _ => [],
    };

    private static IEnumerable<ProtectedThing> Find(PolicyThing thing, PolicyInventory inventory) => thing.Kind switch
    {
        ThingKind.Tree => Places(thing, inventory).Select(place => new ProtectedThing(ThingKind.Tree, Path.TrimEndingDirectorySeparator(thing.Name), place.Node, place.Role, [thing.Name], Excludes(thing, [thing.Name]))),
        ThingKind.Node => inventory.Nodes.Where(node => Pattern.Matches(thing.Name, node.Name)).SelectMany(node => WholeNode(thing, node.Name, inventory)),
        ThingKind.Cluster => inventory.Things.Where(known => known.Kind == ThingKind.Cluster && Pattern.Matches(thing.Name, known.Name)).Select(known => new ProtectedThing(ThingKind.Cluster, known.Name, null, null, [], [])),
        // A pattern passes over witnesses, which run no jobs.
        ThingKind.Machine => inventory.Nodes.Where(node => Pattern.Matches(thing.Name, node.Name) && (node.RunsJobs || !Pattern.IsPattern(thing.Name)))
            .Select(node => new ProtectedThing(ThingKind.Machine, node.Name, node.Name, null, ["/"], thing.Exclude)),
        ThingKind.Image => Places(thing, inventory).Select(place => new ProtectedThing(ThingKind.Image, thing.Name, place.Node, place.Role, [thing.Name], [])),
        ThingKind.Database when thing.Server is { } server => Places(thing, inventory).Select(place => new ProtectedThing(ThingKind.Database, thing.Name, place.Node, place.Role, [], [], server)),
        // A replicated role under another name in the vault.
        ThingKind.Database when !Pattern.IsPattern(thing.Name) && inventory.Things.Any(known => known is { Kind: ThingKind.Database, Server: null, Role: { } role } && role == thing.With) =>
            [new ProtectedThing(ThingKind.Database, thing.Name, null, thing.With, [], [])],
        _ => from known in inventory.Things
             where known.Kind == thing.Kind && Pattern.Matches(thing.Name, known.Name) && (thing.Node is null || (known.Node is { } place && Pattern.Matches(thing.Node, place)))
                 && (thing.FileSystems.IsEmpty || (known.FileSystem is { } kind && thing.FileSystems.Contains(kind)))
                 && (known.Kind == ThingKind.Database ? known.Server is not null || (known.Role is not null && (thing.With ?? known.Role) == known.Role) : !known.Mounts.IsEmpty)
             // A volume that is mounted in several places has the same files in each.
             let paths = known.Kind == ThingKind.Database ? [] : known.Mounts[..1]
             select new ProtectedThing(known.Kind, known.Name, known.Node, thing.With ?? known.Role, paths, Excludes(thing, paths), known.Server),
    };

    private static IEnumerable<(string? Node, string? Role)> Places(PolicyThing thing, PolicyInventory inventory) =>
        thing.With is { } role ? [(null, role)]
        : thing.Node is null ? [(null, null)]
        : inventory.Nodes.Where(node => Pattern.Matches(thing.Node, node.Name)).Select(node => ((string?)node.Name, (string?)null));

    private static IEnumerable<ProtectedThing> WholeNode(PolicyThing thing, string node, PolicyInventory inventory)
    {
        var volumes = inventory.Things.Where(known => known.Kind == ThingKind.Volume && known.Node == node && !known.Mounts.IsEmpty
            && (thing.FileSystems.IsEmpty || (known.FileSystem is { } kind && thing.FileSystems.Contains(kind)))).ToList();
        if (volumes.Count == 0) yield break;

        // A shared volume that happens to be attached here is not the machine's.
        var shared = inventory.Things.Where(known => known.Kind == ThingKind.SharedVolume).SelectMany(known => known.Mounts).Select(path => $"{path}/*");
        ImmutableArray<string> paths = [.. volumes.Select(volume => volume.Mounts[0]).Distinct().Order(StringComparer.Ordinal)];
        yield return new ProtectedThing(ThingKind.Node, node, node, null, paths, [.. Excludes(thing, paths).Union(shared)]);
    }

    private static ImmutableArray<string> Excludes(PolicyThing thing, ImmutableArray<string> paths) => paths.Contains("/") ? [.. thing.Exclude.Union(NotFiles)] : thing.Exclude;

    private static void TellNothing(PolicyThing thing, string field, PolicyInventory inventory, ICollection<PolicyProblem> problems, ICollection<PolicyProblem> warnings)
    {
        var kind = thing.Kind == ThingKind.Tree ? "directory" : ProtectedThing.KindWord(thing.Kind);
        if (Pattern.IsPattern(thing.Name) || (thing.Node is { } node && Pattern.IsPattern(node)))
        {
            warnings.Add(new(field, $"matches no {kind} yet, so it currently protects nothing."));
            return;
        }

        var known = thing.Kind is ThingKind.Node or ThingKind.Machine ? inventory.Nodes.Select(other => other.Name) : inventory.Things.Where(other => other.Kind == thing.Kind && (thing.Node is null || other.Node == thing.Node)).Select(other => other.Name);
        problems.Add(new($"{field}.name", known.Contains(thing.Name)
            ? $"'{thing.Name}' has no matching {(thing.Kind == ThingKind.Database ? "server" : "mounted volume")}."
            : Unknown(kind, thing.Name, known.Distinct())));
    }

    // A problem is printed after its key, as one sentence.
    private static string Unknown(string kind, string name, IEnumerable<string> known) =>
        $"is not valid: {NearestName.Sentence(kind, name, known)}";
}
