using Holdfast.Contracts.Policies;
using Holdfast.Management.Fleet;
using Holdfast.Management.Policies.Kinds;

namespace Holdfast.Management.Policies;

/// <summary>Tells a policy's preview which stages its items lack and why, and what their backups need. Pure.</summary>
internal static class UnsupportedStages
{
    public static IEnumerable<PolicyProblem> Of(
        Policy policy,
        IEnumerable<ProtectedThing> items,
        PolicyInventory inventory,
        ItemKindCatalog kinds
    )
    {
        var onNodes = items.Select(item =>
            (Name: DisplayNames.OfItem(item.Key), Form: item.Class.FormOf(item, policy, inventory))
        );
        var inFleet = (policy.Fleet ?? []).Select(item =>
            (Name: $"fleet item {FleetJobCompiler.NameOf(item, kinds)}", Form: kinds.Of(item).FleetForm!)
        );
        return from item in onNodes.Concat(inFleet)
            from stage in Enum.GetValues<Stage>()
            let support = item.Form.Stages[stage]
            where !support.IsSupported || (stage == Stage.Backup && support.Note is not null)
            group item.Name by (Stage: stage, Support: support) into same
            let title = StageSupport.TitleOf(same.Key.Stage)
            let verdict = same.Key.Support.IsSupported ? "has a condition" : "is not supported"
            select new PolicyProblem("", $"{title} {verdict} for {string.Join(", ", same)}. {same.Key.Support.Note}");
    }
}
