using System.Collections.Immutable;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Policies;
using Holdfast.Simulation.Protection.Oracle;
using Holdfast.Simulation.Protection.Worlds;

namespace Holdfast.Simulation.Protection.Product;

/// <summary>Writes what an administrator means, and what the node has, in the product's terms.</summary>
internal static class PolicyFiles
{
    public static Policy Write(Intent policy, string node) =>
        new()
        {
            Name = policy.Name,
            User = "root",
            Suspended = policy.IsSuspended,
            Things = [.. policy.Sources.Select(source => ItemOf(source, node, policy.SavesLog))],
            Vaults = [.. policy.Vaults],
            Schedule = new() { When = policy.Schedule.Cron },
            Retention = RetentionOf(policy.Keep, policy.UndoDays),
            Copies = policy.Copy is var (vault, keep)
                ?
                [
                    new()
                    {
                        Vault = vault,
                        Schedule = Schedule.Daily.Cron,
                        Retention = RetentionOf(keep, undoDays: null),
                    },
                ]
                : null,
            Rpo = policy.StatesRpo ? policy.Rpo : null,
        };

    public static PolicyInventory InventoryOf(World world) =>
        new(
            [new(world.Node, RunsJobs: true)],
            [world.Disks.Name],
            [
                .. from path in world.Disks.Paths
                select new InventoryThing(
                    ThingKind.SharedVolume,
                    World.DiskId(path),
                    null,
                    world.Disks.Name,
                    [path],
                    "xfs"
                ),
            ]
        );

    private static PolicyRetention RetentionOf(Keep keep, int? undoDays) =>
        new()
        {
            Keep = keep.Write().ToImmutableSortedDictionary(),
            Delay = undoDays is not null && keep != Keep.All ? $"{undoDays}d" : null,
        };

    private static PolicyThing ItemOf(Source source, string node, bool savesLog) =>
        source.Kind switch
        {
            SourceKind.Directory => new()
            {
                Kind = ThingKind.Tree,
                Name = source.Paths[0],
                Node = node,
            },
            SourceKind.Disks => new() { Kind = ThingKind.SharedVolume, Name = $"{source.Name}/*" },
            _ => new()
            {
                Kind = ThingKind.Database,
                Name = source.Name,
                Node = node,
                Server = new() { Data = source.Paths[0], Spool = savesLog ? "/var/spool/wal" : null },
            },
        };
}
