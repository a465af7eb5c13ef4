using Holdfast.Configuration;
using Holdfast.Contracts;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Contracts.Settings;
using Holdfast.Management.Declarations.Kinds;
using Holdfast.Management.Histories;
using Holdfast.Management.Link;
using Holdfast.Management.Policies;

namespace Holdfast.Management.Declarations;

/// <summary>Validates files against the cluster as it will be, and plans their changes. Changes nothing.</summary>
internal sealed class ConfigurationPlanner(
    PolicyDesk policies,
    RetentionPreviews retention,
    Documents documents,
    IDeclarationSchema schema
)
{
    public async Task<ConfigurationPlan> PlanAsync(
        ConfigurationFiles files,
        ConfigurationRequest request,
        bool isDryRun,
        ConfigurationContext context
    )
    {
        var declared = new ObjectDocuments(files.Text);
        RequireValid();
        var stored = await ObjectSet.ReadAsync(context);
        var secrets = request.Secrets ?? new Dictionary<string, string>();
        var updates = await new ObjectPlanner(declared, secrets, context).PlanAsync(stored);
        RequireValid();

        // An empty or unreadable text goes to the node too, which refuses it. It must never prune everything.
        var cluster = declared is { IsEmpty: false, Others: "" }
            ? new ApplyResponse([])
            : await files.LocateAsync(() => PreviewAsync(declared.Others, updates, isDryRun, context));
        var vaults = declared.Objects.Where(one => one.Kind is VaultKind).Select(one => one.Name);
        foreach (var stranger in context.NewVaults.Except(vaults))
            declared.Report("", $"does not declare vault {stranger}, which is to be created.");
        RequireValid();
        var removals = request.Prune ? await PlanPruneAsync(declared, stored.With(updates), context) : null;
        return new(updates, declared.Others, cluster, removals);

        void RequireValid()
        {
            if (declared.Problems.Count > 0)
                throw DeclarationErrors.Of(declared.Problems.Select(files.Locate));
        }
    }

    private async Task<ApplyResponse> PreviewAsync(
        string yaml,
        IReadOnlyList<ObjectUpdate> updates,
        bool isDryRun,
        ConfigurationContext context
    )
    {
        var changed = updates
            .Where(one => one.Kind is VaultKind && one.Describe().Action != "unchanged")
            .Select(one => VaultKind.ForPolicies(one, context))
            .ToList();
        if (isDryRun && changed.Count == 0)
            return await context.Api.CallAsync(PolicyApi.Apply.With("dryRun", true), yaml);

        List<PolicyVault> vaults = [.. changed.UnionBy(context.Vaults.ForPolicies, vault => vault.Name)];
        var plan = await policies.WouldApplyAsync(yaml, context.By.Caller, context.Cancellation, vaults);
        if (!isDryRun)
            return plan;
        var batch = await policies.BatchAsync(yaml, context.Cancellation, vaults);
        return (await retention.OfBatchAsync(batch, context.Cancellation)).AddTo(plan);
    }

    private async Task<IReadOnlyList<Removal>> PlanPruneAsync(
        ObjectDocuments declared,
        ObjectSet after,
        ConfigurationContext context
    )
    {
        var history = documents.Find(HistoryLocation.Document, RestJson.Default.HistoryLocation);
        string?[] historyRoles = [history?.Database, history?.Target, .. history?.Former ?? []];
        var cluster = await ClusterDeclarations.ReadAsync(context, schema);
        var others = PolicyDocuments.Of(declared.Others).Others;
        var (removals, warnings) = new PrunePlanner(
            after,
            cluster,
            context.Vaults.All,
            [.. historyRoles.OfType<string>()]
        ).Plan(
            declared.Objects,
            others.Length == 0 ? null : schema.Read(others, ConfigurationFiles.JoinedName, null),
            PolicyDesk.PoliciesIn(declared.Others)
        );
        context.Warnings.AddRange(warnings);
        foreach (var policy in removals.Where(removal => removal.Kind == Removal.Policy))
        {
            var preview = await context.Api.CallAsync(PolicyApi.PreviewDeletion.At(policy.Name));
            context.Warnings.AddRange(preview.Warnings.Select(one => $"Without policy {policy.Name}: {one.Message}"));
        }

        return removals;
    }
}
