using System.Collections.Immutable;
using Holdfast.Cluster.Naming;
using Holdfast.Configuration;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Policies.Kinds;

namespace Holdfast.Management.Policies;

/// <summary>Finds what a policy means among what there is.</summary>
internal static class ThingResolver
{
    /// <summary>The things that a policy protects, each once, and those of which nobody can say whether it does.</summary>
    public static (ImmutableArray<ProtectedThing> Things, ImmutableArray<UntoldThing> Untold) Resolve(
        Policy policy, PolicyInventory inventory, ItemKindCatalog kinds, ICollection<PolicyProblem> problems,
        ICollection<PolicyProblem> warnings)
    {
        var found = new SortedDictionary<string, ProtectedThing>(StringComparer.Ordinal);
        var untold = new List<UntoldThing>();
        for (var i = 0; i < policy.Things.Length; i++)
        {
            var kind = kinds.Of(policy.Things[i]);
            var (thing, field) = (WithNormalizedNode(policy.Things[i], kind), $"things[{i}]");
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

            var (some, unclear) = (kind.Find(thing, inventory).ToList(), kind.FindUntold(thing, inventory).ToList());
            untold.AddRange(unclear);
            foreach (var one in unclear)
                warnings.Add(new(field, $"the inventory of {one.Node ?? one.Name} is not available yet. "
                    + "Its jobs are unchanged until it is."));
            if (some.Count == 0 && unclear.Count == 0) TellNothing(thing, kind, field, inventory, problems, warnings);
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
                found[one.Key] = one with { AllowEmpty = thing.AllowEmpty == true, Exclusions = thing.Exclusions };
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

    private static PolicyThing WithNormalizedNode(PolicyThing thing, ItemKind kind) =>
        thing with
        {
            Node = NodeName.Normalize(thing.Node),
            Name = kind.IsNamedAfterNode ? NodeName.Normalize(thing.Name) : thing.Name,
        };

    private static void TellNothing(
        PolicyThing thing, ItemKind itemKind, string field, PolicyInventory inventory,
        ICollection<PolicyProblem> problems, ICollection<PolicyProblem> warnings)
    {
        var kind = itemKind.DocumentedWord;
        if (Pattern.IsPattern(thing.Name) || (thing.Node is { } node && Pattern.IsPattern(node)))
        {
            warnings.Add(new(field, $"matches no {kind} yet, so it currently protects nothing."));
            return;
        }

        var known = itemKind.IsNamedAfterNode
            ? inventory.Nodes.Select(other => other.Name)
            : inventory.Things
                .Where(other => other.Kind == thing.Kind && (thing.Node is null || other.Node == thing.Node))
                .Select(other => other.Name);
        var wanted = itemKind.Keys.HasFlag(ItemKeys.Server) ? "server" : "mounted volume";
        problems.Add(new($"{field}.name", known.Contains(thing.Name)
            ? $"'{thing.Name}' has no matching {wanted}."
            : Unknown(kind, thing.Name, known.Distinct())));
    }

    // A problem is printed after its key, as one sentence.
    private static string Unknown(string kind, string name, IEnumerable<string> known) =>
        $"is not valid: {NearestName.Sentence(kind, name, known)}";
}
