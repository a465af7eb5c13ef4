using System.Text.Json;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.DisasterRecovery.Appliances;
using Holdfast.DisasterRecovery.Sites;
using Holdfast.Protection.Machines;

namespace Holdfast.DisasterRecovery.Drills;

/// <summary>Turns a site recovery into a drill, which has its own appliance and network (ADR 93). Pure.</summary>
internal static class DrillPlanner
{
    public const string Bridge = "drill0";

    /// <summary>Moves the recovery to a temporary appliance, with all network cards on its one bridge.</summary>
    public static GuestFacts Isolate(GuestFacts facts)
    {
        var backups = facts.Chosen.Where(one => one.Backup is not null).ToList();
        var cards = backups.SelectMany(one => GuestNetwork.CardsOf(one.Backup!.Machine)).ToList();
        var appliance = facts.Host.Appliance;
        return facts with
        {
            Host = facts.Host with
            {
                Appliance = appliance with
                {
                    Address = AddressFor(facts, cards) ?? appliance.Address,
                    Directory = Path.Join(appliance.Drills, $"{facts.Cluster.Name}.work"),
                },
                Bridges = [new MachineInterface(Bridge, "", Physical: false, [])],
            },
            Options = facts.Options with
            {
                Bridges = cards
                    .Where(card => card.Subnets.Count > 0)
                    .DistinctBy(card => card.Name)
                    .ToDictionary(card => card.Name, _ => Bridge),
            },
        };
    }

    /// <param name="facts">The result of <see cref="Isolate"/>.</param>
    public static RecoveryPlan Plan(RecoveryPlan site, GuestFacts facts, string vault) =>
        site with
        {
            Title = "Drill the recovery of the site",
            Overwrites = [],
            Warnings =
            [
                .. site.Warnings,
                .. from role in facts.Configuration.Roles.Values
                where role.Value.Desired == DesiredState.Offline && !role.Value.IsJobOnly()
                select $"Role {role.Value.Name} is stopped, so the drill does not test it.",
            ],
            Blockers = [.. site.Blockers, .. BlockersOf(facts, vault)],
            Parameters = site
                .Parameters.Append(
                    new(
                        DisasterRecoveryRunner.DrillOption,
                        JsonSerializer.Serialize(facts.Host.Appliance, DrillJson.Default.Appliance)
                    )
                )
                .ToDictionary(),
        };

    /// <summary>Returns the temporary appliance of a drill; null if the plan is none.</summary>
    public static Appliance? ApplianceOf(RecoveryPlan plan) =>
        plan.Parameters.TryGetValue(DisasterRecoveryRunner.DrillOption, out var json)
            ? JsonSerializer.Deserialize(json, DrillJson.Default.Appliance)
            : null;

    // The isolated network has no router, so the nodes must find the appliance in their own subnet.
    private static string? AddressFor(GuestFacts facts, List<NodeCard> cards)
    {
        var node = facts
            .Chosen.Select(one => one.Node.Address)
            .FirstOrDefault(address => cards.Any(card => card.Carries(address)));
        if (node is null)
            return null;
        var subnet = cards
            .SelectMany(card => card.Subnets)
            .Where(one => one.Contains(System.Net.IPAddress.Parse(node)))
            .MinBy(one => one.PrefixLength);
        if (new NodeCard("", "", [subnet]).Carries(facts.Host.Appliance.Address))
            return facts.Host.Appliance.Address;
        var virtualAddresses =
            from role in facts.Configuration.Roles.Values
            from resource in role.Value.Resources
            select resource.Text("address")?.Split('/')[0] ?? "";
        return GuestNetwork
            .FreeAddress(subnet, [.. facts.Cluster.Nodes.Select(one => one.Address), .. virtualAddresses])
            ?.ToString();
    }

    private static IEnumerable<string> BlockersOf(GuestFacts facts, string vault)
    {
        if (!Path.IsPathRooted(vault))
            yield return "A drill has no access to the network, so it needs a vault in a directory of this machine.";
        if (facts.Host.PasswordFile is { } file && !Path.IsPathRooted(file))
            yield return "A drill cannot read a sealed password. Use --password-file.";
        foreach (var one in facts.Chosen.Where(one => one.Backup is not null))
        {
            if (!GuestNetwork.CardsOf(one.Backup!.Machine).Any(card => card.Carries(facts.Host.Appliance.Address)))
                yield return $"Node {one.Node.Name} is in another subnet, and a drill has no router. Omit it from --nodes.";
        }
    }
}
