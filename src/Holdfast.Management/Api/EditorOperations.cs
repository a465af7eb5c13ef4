using System.Text.Json;
using Holdfast.Configuration;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Hosting;
using Holdfast.Management.Link;
using Holdfast.Management.Machines;
using Holdfast.Management.People;
using Holdfast.Management.Policies;
using Holdfast.Management.Recoveries;
using Microsoft.AspNetCore.Http;
using static Holdfast.Management.Api.ListQueries;
using PolicyText = Holdfast.Management.Policies.PolicyText;

namespace Holdfast.Management.Api;

/// <summary>The lookups of the console's forms.</summary>
internal sealed class EditorOperations(AgentLink agent, MachineWatch machines, FormatGuard format, TimeProvider time)
{
    public IEnumerable<Operation> All() =>
        [
            EditorApi.GetInventory.HandledBy((_, _) => Task.FromResult(GetInventory())),
            EditorApi.ListDirectories.HandledBy(
                (http, by) =>
                    LookAsync<DirectoryListing>(
                        http,
                        by,
                        new(LookKind.Directories, Path: Text(http, "path")) { User = Text(http, "user") }
                    )
            ),
            EditorApi.ListDatabaseServers.HandledBy(
                (http, by) => LookAsync<IReadOnlyList<RunningDatabase>>(http, by, new(LookKind.DatabaseServers))
            ),
            EditorApi.GetScheduleRuns.HandledBy(
                (http, _) =>
                    Task.FromResult(SchedulePreview.Of(Text(http, "when") ?? "", Text(http, "zone"), time.GetUtcNow()))
            ),
            EditorApi.FormatPolicy.HandledBy(
                (_, _, policy) =>
                    Task.FromResult(
                        new PolicyYaml(PolicyText.Write(policy with { Revision = null }, documentedKeys: true))
                    )
            ),
            EditorApi.ParsePolicy.HandledBy((_, _, yaml) => Task.FromResult(Parse(yaml))),
        ];

    private static Policy Parse(string yaml)
    {
        var (policies, problems) = PolicyText.Read(yaml, "policy");
        if (!problems.IsEmpty)
            throw DeclarationErrors.Of(problems);
        return policies is [var policy]
            ? policy
            : throw new HoldfastException(
                ErrorKind.Invalid,
                "policy.invalid",
                $"The text has {policies.Length} policies; it must have exactly one.",
                "To apply several at once, use 'holdfast apply'."
            );
    }

    private Inventory GetInventory() =>
        new(
            Environment.UserName,
            [
                .. from item in machines.Inventory().Things
                where item.Kind != ThingKind.Volume || !item.Mounts.IsEmpty
                select new InventoryItem(item.Kind, item.Name, item.Node, item.FileSystem),
            ]
        );

    private async Task<T> LookAsync<T>(HttpContext http, Person by, LookRequest request)
    {
        await format.RequireAsync("Browsing a machine", http.RequestAborted);
        var call = NodeVaultApi.Look.At(NodeApi.Part(http, "name"));
        var answer = await agent.DownloadAsync(call, request, http.RequestAborted, by.Caller);
        return JsonSerializer.Deserialize(answer, ContractJson.Of<T>())!;
    }
}
