using Holdfast.Simulation.Protection.Campaigns;
using Holdfast.Simulation.Protection.Oracle;
using Holdfast.Simulation.Protection.Worlds;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Simulation.Protection.Steps;

/// <summary>What an administrator does to vaults, the node and the role.</summary>
internal static class InstallationSteps
{
    private const int MaxDisks = 4;

    public static StepKind Upgrade { get; } =
        new("upgrade", 0, (site, _) => site.World.RunsRelease ? new("upgrade", () => site.Change(() =>
                    {
                        site.World.RunsRelease = false;
                    })) : null);

    public static IReadOnlyList<StepKind> All { get; } =
    [
        Upgrade,
        new("move-vault", 3, (site, random) => Relocate(site, random.PickVault(site), isCopied: true)),
        new("replace-vault", 1, (site, random) => Relocate(site, random.PickVault(site), isCopied: false)),
        new("accept-vault", 8, (site, random) => Accept(site, random.PickVault(site))),
        new("repair-vault", 8, (site, random) => Repair(site, random.PickVault(site))),
        new("change-password", 2, ChangePassword),
        new("rename-node", 1, RenameNode),
        new("add-disk", 2, AddDisk),
    ];

    public static PlannedStep? Accept(Site site, MemoryVault vault) =>
        site.Cluster.FindRefusal(vault) is not { } refusal ? null : new($"accept the new vault {vault.Name}", () =>
            {
                site.Cluster.Accept(refusal, vault);
                site.World.AcceptedVaults.Add(vault.Id);
            });

    public static PlannedStep? Repair(Site site, MemoryVault vault)
    {
        return vault.HasDamageRecord ? new($"repair vault {vault.Name}", RepairAll) : null;

        void RepairAll()
        {
            vault.HasDamageRecord = false;
            vault.Expired.Clear(); // The rules now keep older backups in place of those that lost data.
            vault.Change(file =>
                file.Snapshot.IsDamaged
                    ? file with
                    {
                        Snapshot = file.Snapshot with
                        {
                            IsDamaged = false,
                            Tags = [.. file.Snapshot.Tags, ReservedTags.Repaired],
                        },
                    }
                    : file
            );
        }
    }

    private static PlannedStep Relocate(Site site, MemoryVault old, bool isCopied)
    {
        var world = site.World;
        var vault = new MemoryVault(
            old.Name,
            world.NewLocation(old.Name),
            isCopied ? old.Id : $"id{world.NextNumber()}",
            old.PasswordFile
        )
        {
            Files = isCopied ? [.. old.Files] : [],
            HasDamageRecord = isCopied && old.HasDamageRecord,
            Lost = isCopied ? [.. old.Lost] : [],
            HasUncomparedLoss = old.HasUncomparedLoss,
        };
        return new(
            isCopied
                ? $"move vault {old.Name} to {vault.Location}"
                : $"replace vault {old.Name} by an empty one at {vault.Location}",
            () => Redirect(site, policy => policy.AllVaults.Contains(old.Name), () => world.Register(vault))
        );
    }

    private static PlannedStep ChangePassword(Site site, Random random)
    {
        var vault = random.PickVault(site);
        return new($"change the password of vault {vault.Name}", () =>
            Redirect(
                site,
                policy => policy.AllVaults.Contains(vault.Name),
                () => vault.PasswordFile = $"/etc/holdfast/{site.World.NextNumber()}.key"
            )
        );
    }

    private static PlannedStep RenameNode(Site site, Random random)
    {
        var name = $"node{site.World.NextNumber()}";
        return new($"rename the node to {name}, and apply all policies with that name", () =>
        {
            site.World.Node = name;
            site.JobChecks.ForgetVaults();
            site.Record.Restart(custody => custody.Source.Kind != SourceKind.Disks);
            site.Apply([.. site.Record.Policies]);
        });
    }

    private static PlannedStep? AddDisk(Site site, Random random)
    {
        var disks = site.World.Disks;
        return disks.Paths.Count == MaxDisks ? null : new($"add a disk to role {disks}", Add);

        void Add() =>
            Redirect(
                site,
                policy => policy.Sources.Contains(disks),
                () =>
                {
                    // Jobs that wait for confirmation stay as they are, and the role gets new ones beside them.
                    site.Record.Restart(custody =>
                        custody.Source == disks && site.Record.Unconfirmed.Contains(custody.Policy.Id)
                    );
                    disks.Paths = [.. disks.Paths, $"/srv/{disks}/disk{disks.Paths.Count}"];
                }
            );
    }

    /// <summary>Makes a change that jobs follow by themselves, except under the release.</summary>
    private static void Redirect(Site site, Func<Intent, bool> isAffected, Action change)
    {
        if (site.World.RunsRelease)
            site.Record.Unconfirmed.UnionWith(site.Record.Policies.Where(isAffected).Select(policy => policy.Id));
        site.Change(change);
    }
}
