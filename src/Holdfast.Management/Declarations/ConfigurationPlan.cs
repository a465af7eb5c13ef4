using Holdfast.Contracts.Nodes;
using Holdfast.Management.Declarations.Kinds;

namespace Holdfast.Management.Declarations;

/// <summary>Everything that applying some files does. It is complete and valid before the first change.</summary>
/// <param name="Others">The text of the roles, jobs, syncs, calendars and policies; empty for none.</param>
/// <param name="Cluster">What applying that text changes.</param>
/// <param name="Removals">Null without pruning.</param>
internal sealed record ConfigurationPlan(
    IReadOnlyList<ObjectUpdate> Updates,
    string Others,
    ApplyResponse Cluster,
    IReadOnlyList<Removal>? Removals
)
{
    private const string Delete = "delete";

    public ApplyResponse Describe(IEnumerable<string> warnings)
    {
        var removed = (Removals ?? []).ToLookup(removal => removal.Kind, removal => removal.Name);
        return Cluster with
        {
            Changes =
            [
                .. Cluster.Changes,
                .. from kind in (string[])[Removal.Sync, Removal.Job, Removal.Role]
                from name in removed[kind]
                select new RoleChange(name, Delete, [], [], kind == Removal.Job, kind == Removal.Sync),
            ],
            Calendars = Join(
                Cluster.Calendars,
                removed[Removal.Calendar].Select(name => new CalendarChange(name, Delete))
            ),
            Policies = Join(Cluster.Policies, removed[Removal.Policy].Select(name => new PolicyChange(name, Delete))),
            Objects =
            [
                .. ObjectKind
                    .All.SelectMany(kind => Updates.Where(one => one.Kind == kind))
                    .Select(one => one.Describe()),
                .. from kind in ObjectKind.All
                from name in removed[kind.Name]
                select new ObjectChange(kind.Name, name, Delete, []),
            ],
            Removals = Removals?.Select(removal => removal.Id).ToList(),
            Warnings = Join(Cluster.Warnings, warnings.Distinct()),
        };
    }

    private static List<T>? Join<T>(IReadOnlyList<T>? first, IEnumerable<T> second) =>
        (first ?? []).Concat(second).ToList() is [_, ..] all ? all : null;
}
