using System.Collections.Immutable;
using Holdfast.Agent.Declarations;
using Holdfast.Agent.Events;
using Holdfast.Agent.Resources;
using Holdfast.Agent.Resources.Addresses;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Cluster.Roles;
using Holdfast.Store;
using Holdfast.Store.Registry;
using Microsoft.Extensions.Logging.Abstractions;

namespace Holdfast.Agent.Roles;

/// <summary>
/// Runs the code that starts and stops a role once, without effects. Otherwise a node loads and compiles it during
/// its first takeover, while clients wait.
/// </summary>
internal static class RoleWarmUp
{
    public static async Task RunAsync(RoleRunContext context)
    {
        await Task.Yield();
        ResourceSpec address = new() { Name = new("address"), Type = "ip-address" };
        ResourceSpec service = new()
        {
            Name = new("service"),
            Type = "process",
            DependsOn = [address.Name],
        };
        var role = new RoleSpec { Name = new("warm-up"), Resources = [address, service] };

        StartAndStop(role, context);
        InterfaceTable.HasLink("127.0.0.2/8", "");
        RunAs.Of(service, context.Node);
        if (ResourceTypes.TryFind(service.Type, out var type))
            ResourceDigest.Of(type, service);

        // A run that is leaving from the beginning and holds nothing never calls the leash.
        await using var journal = new EventJournal(
            null,
            context.Clock,
            context.Time,
            NullLogger<EventJournal>.Instance
        );
        var arrival = new Arrival(null, null, []);
        var run = new RoleRun(
            role,
            Epoch.None,
            0,
            [],
            leaving: true,
            handedOver: false,
            arrival,
            context with
            {
                Journal = journal,
            }
        );
        await run.Offline;
        List<(RoleStatus Status, long Revision)> reports = [(run.Status, 0)];
        _ = TransactionBatch.Pack(reports, report => ClusterRegistry.Report(report.Status, report.Revision)).Count();
    }

    private static void StartAndStop(RoleSpec role, RoleRunContext context)
    {
        ImmutableArray<RoleInput> inputs =
        [
            new RoleInput.Begin(),
            .. role.Resources.Select(resource => new RoleInput.CameOnline(resource.Name)),
            new RoleInput.Leave(),
            .. role.Resources.Reverse().Select(resource => new RoleInput.WentOffline(resource.Name)),
        ];
        var machine = RoleMachine.For(role);
        foreach (var input in inputs)
        {
            machine = machine.On(input, context.Clock.Now).Next;
            _ = (machine.Summary(), machine.IsWhole);
        }
    }
}
