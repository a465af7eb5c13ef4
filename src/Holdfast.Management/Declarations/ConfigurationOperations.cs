using Holdfast.Cluster.Nodes;
using Holdfast.Contracts;
using Holdfast.Contracts.Approvals;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Settings;
using Holdfast.Hosting;
using Holdfast.Management.Api;
using Holdfast.Management.Link;
using Holdfast.Management.People;
using Holdfast.Management.Vaults;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Management.Declarations;

/// <summary>Handles <see cref="ConfigurationApi"/>.</summary>
/// <param name="operations">All operations, behind the gate that holds them for approval.</param>
internal sealed class ConfigurationOperations(
    Func<IReadOnlyList<Operation>> operations,
    AgentLink agent,
    VaultDesk vaults,
    PeopleDesk people,
    IDeclarationSchema schema,
    ConfigurationPlanner planner
)
{
    public IEnumerable<Operation> All() =>
        [ConfigurationApi.Export.HandledBy(ExportAsync), new(ConfigurationApi.Apply, ApplyAsync)];

    private static bool IsSet(HttpContext http, string parameter) =>
        ListQueries.Text(http, parameter) is { } text
        && (Booleans.Parse(text) ?? throw ListQueries.Invalid(parameter, $"is '{text}'; it must be true or false"));

    private static void RequireConfirmed(ConfigurationPlan plan, ConfigurationRequest request)
    {
        if (plan.Removals?.Select(removal => removal.Id).Except(request.Removals ?? []).ToList() is not [_, ..] others)
            return;
        throw new HoldfastException(
            ErrorKind.Conflict,
            "configuration.prune-unconfirmed",
            $"Pruning would delete what was not confirmed: {string.Join(", ", others)}.",
            "Nothing was changed. Preview it again, and send the preview's 'removals' with the request."
        );
    }

    private ConfigurationContext ContextOf(HttpContext http, Person by) =>
        new(new(operations(), http, by), agent, vaults, people, by, http.RequestAborted);

    private async Task<ConfigurationExport> ExportAsync(HttpContext http, Person by)
    {
        var (context, isMasked) = (ContextOf(http, by), !IsSet(http, "unmasked"));
        var objects = await ObjectSet.ReadAsync(context);
        var cluster = await ClusterDeclarations.ReadAsync(context, schema);
        var export = ConfigurationExporter.Write(objects, cluster, isMasked);
        foreach (var node in await context.Api.CallAsync(NodesApi.List))
        {
            var settings = (await context.Api.CallAsync(NodesApi.GetSettings.At(node.Name))).Settings;
            if (settings with { Revision = null } != NodeSettings.None)
                context.Warnings.Add(
                    $"The settings of node {node.Name} are not exported. See 'holdfast node show {node.Name}'."
                );
        }

        return export with
        {
            Warnings = [.. export.Warnings, .. context.Warnings],
        };
    }

    private async Task ApplyAsync(HttpContext http, Person by)
    {
        var request = await NodeApi.BodyAsync(http, ContractJson.Of<ConfigurationRequest>());
        if (request.Files is not [_, ..] || request.Files.Any(file => file?.Name is null || file.Text is null))
            throw ListQueries.Invalid("files", "must list at least one file, each with a name and a text");
        var (files, isDryRun) = (new ConfigurationFiles(request.Files), IsSet(http, "dryRun"));
        var context = ContextOf(http, by) with { NewVaults = request.CreateVaults ?? [] };
        var plan = await planner.PlanAsync(files, request, isDryRun, context);
        var run = new ConfigurationRun(files, context);
        if (!isDryRun)
        {
            RequireConfirmed(plan, request);
            plan = await run.ExecuteAsync(plan);
        }

        if (context.Api.Waiting is not [var first, ..] waiting)
        {
            var answer = plan.Describe(context.Warnings);
            await NodeApi.AnswerAsync(http, ContractJson.Of<ApplyResponse>(), () => Task.FromResult(answer));
            return;
        }

        var requests = string.Join("; ", waiting.Select(approval => $"{approval.What} ({approval.Id})"));
        var asked = new ApprovalAsked(
            $"Waiting for approval by a second administrator: {requests}. {run.Progress} "
                + "After the approval, apply the files again to make the remaining changes.",
            first
        );
        http.Response.StatusCode = StatusCodes.Status202Accepted;
        await NodeApi.AnswerAsync(http, RestJson.Default.ApprovalAsked, () => Task.FromResult(asked));
    }
}
