using Holdfast.Agent.Resources;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Settings;
using Holdfast.Configuration;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery.Volumes;
using Holdfast.Model.Points;

namespace Holdfast.DisasterRecovery.Rebuilds;

/// <summary>Plans the rebuild of a lost cluster on new hosts. Pure.</summary>
internal static class RebuildPlanner
{
    private const double StartSeconds = 30;
    private const double BytesPerSecond = 50e6;

    public static RecoveryPlan Plan(RebuildFacts facts)
    {
        var (manifest, rules) = (facts.Manifest, new StartRules(facts));
        var volumes = facts.Disks.Select(role => PlanDisks(role, facts.Mapping.IsRehearsal)).ToList();
        var others = facts
            .Databases.SelectMany(database => database.Snapshots)
            .Concat(SnapshotsOf(facts.Items))
            .ToList();
        var started = rules.Started.ToLookup(
            role => (role.Replication is not null || role.Volume is not null) && role.Affinity.IsEmpty,
            role => role.Name.Value
        );
        List<RecoverySnapshot> snapshots =
        [
            new(
                manifest.LastingId,
                "configuration",
                "manifest",
                manifest.Hostname,
                manifest.Time,
                manifest.Facts.UsedBytes ?? 0
            ),
            .. volumes.SelectMany(volume => volume.Snapshots).Where(one => one.Id != manifest.LastingId),
            .. others,
        ];
        var order = new RebuildOrder(
            facts.ClusterId,
            manifest.LastingId,
            facts.Mapping,
            [.. volumes.Select(volume => volume with { Warnings = [] })],
            [.. ItemOrder.For(facts)],
            [.. started[true]],
            [.. started[false]],
            [.. rules.Backups.Select(job => job.Name.Value)],
            [.. NotRestored(facts, snapshots), .. Remaining(facts, rules)]
        )
        {
            Fork = facts.Mapping.IsRehearsal ? null : ForkOf(facts, snapshots.Skip(1).ToList()),
            Points = facts
                .Databases.Where(database => database.Point is not null)
                .ToDictionary(database => database.Snapshots[0].Item, database => database.Point!),
            NewDisks = facts.NewDisks,
            FirstBackups = [.. rules.Backups.Where(IsBaseBackup).Select(job => job.Name.Value)],
        };
        return new()
        {
            Scenario = ClusterScenario.Name,
            Title = facts.Mapping.IsRehearsal ? "Rehearse the rebuild" : "Rebuild the configuration and data",
            Cluster = facts.Former.Name,
            ClusterId = facts.Former.Id,
            Snapshots = snapshots,
            Overwrites =
            [
                "The new cluster's users, API tokens, grants and settings, with those in the manifest.",
                .. volumes.SelectMany(volume => volume.Overwrites),
                .. facts
                    .PresentRoles.Where(facts.Mapping.Databases.ContainsKey)
                    .Select(role => $"Role {role} of the earlier rebuild, which is deleted and created again."),
                .. facts.InTheWay.Select(item => $"{item.Name}, which is kept as {item.AsidePath}."),
            ],
            Blockers =
            [
                .. facts.Blockers,
                .. volumes.SelectMany(volume => volume.Blockers),
                .. Blockers(facts, rules),
                .. RebuildChecks.Blockers(facts),
            ],
            Warnings =
            [
                .. MappingWarnings(facts),
                .. facts.Roles.Where(role => !role.IsJobOnly()).SelectMany(role => RoleWarnings(facts, role)),
                .. volumes.SelectMany(volume => volume.Warnings).Distinct(),
                .. facts.Databases.SelectMany(database => database.Warnings),
                .. facts.Warnings,
                .. facts.Items.SelectMany(item => item.Warnings),
                .. ServicesWithoutData(facts, rules),
                .. RebuildChecks.AccountWarnings(facts),
                .. ServerAccess.DescribeOpen(facts.Roles).Select(server => $"{server} It is restored as it was."),
                .. order.Remaining,
            ],
            Remaining = order.Remaining,
            EstimatedSeconds = Math.Ceiling(
                StartSeconds
                    + volumes.Sum(volume => volume.EstimatedSeconds)
                    + others.Sum(one => one.Bytes) / BytesPerSecond
            ),
            Parameters = order.ToParameters(),
        };
    }

    private static bool IsBaseBackup(RoleSpec job) =>
        StartRules.OptionsOf(job) is not (DatabaseJob { Settings.Type: "log" } or BackupJob { Machine: true });

    // A disk's snapshot may hold other volumes too, so its host is no key.
    private static RecoveryFork? ForkOf(RebuildFacts facts, List<RecoverySnapshot> data)
    {
        var volumes = facts.Disks.SelectMany(role => role.Disks).Select(disk => disk.Volume.Id).ToList();
        var hosts = data.Where(one => !volumes.Contains(one.Item)).Select(one => one.Host).Distinct();
        return
            volumes.Select(ForkHistory.KeyOfVolume).Concat(hosts.Select(ForkHistory.KeyOfHost)).ToList()
                is [_, ..] items
            ? new(items, data.Select(one => one.Time).Append(facts.Point).Max())
            : null;
    }

    private static IEnumerable<RecoverySnapshot> SnapshotsOf(IEnumerable<RebuildItem> items) =>
        from item in items
        let one = item.Snapshot
        where one is not null
        select new RecoverySnapshot(
            one.LastingId,
            item.Name,
            Phrases.Word(item.Kind),
            one.Hostname,
            one.Time,
            one.Facts.UsedBytes ?? 0
        );

    private static RecoveryPlan PlanDisks(RoleFacts role, bool isRehearsal)
    {
        var (plan, name) = (RolePlanner.Plan(role), role.First.Volume.Role);
        List<string> blockers = [.. role.Disks.Select(disk => DiskBlocker(disk, isRehearsal)).OfType<string>()];
        if (blockers.Count == 0 && plan.Blockers.Count > 0)
            blockers.Add(
                $"Role {name} needs another device, or --skip {name} and then 'holdfast recover volume {name}': "
                    + string.Join(' ', plan.Blockers)
            );

        if (role.First is { IsCreatedEmpty: true, Volume: var volume } && blockers.Count == 0)
            plan = plan with
            {
                Overwrites =
                [
                    $"{VolumePlanner.DeviceOf(role.First)}, with an empty file system, because {volume.Id} has no "
                        + $"snapshot. Everything in {volume.Path} that the steps do not name is lost.",
                ],
            };

        // A blank disk has nothing to lose, so the warnings about safety copies do not apply.
        return role.Disks.All(disk => disk.Targets.All(target => target.Disk.IsBlank))
            ? plan with
            {
                Blockers = blockers,
                Warnings = [.. role.Disks.SelectMany(disk => VolumePlanner.Plan(disk).Warnings)],
            }
            : plan with
            {
                Blockers = blockers,
            };
    }

    private static string? DiskBlocker(VolumeFacts disk, bool isRehearsal)
    {
        var (id, role) = (disk.Volume.Id, disk.Volume.Role);
        if (disk.Snapshot is null)
            return $"The vault has no usable snapshot of {id}. To continue without it, add --skip {role}.";
        if (disk.CreationProblem is { } problem)
            return problem;
        if (disk.Targets.Count == 0)
            return $"No node has the device {disk.Options.Device ?? disk.Volume.Device} for {id}, whose disk had "
                + $"{SizeText.Format(disk.Recorded?.Bytes)}. Name a new one with --devices {id}=PATH.";

        // Unlike in 'recover volume', the volume's own file system is protected too: it may have survived.
        if (disk.Targets.Select(target => target.Disk).FirstOrDefault(one => !one.IsBlank) is not { } used)
            return null;
        var holds = $"{used.Path} for {id} is not blank: it holds {TargetDiskCheck.Describe(used)}.";
        return isRehearsal ? $"{holds} A rehearsal writes only to blank disks."
            : disk.Options.Overwrite ? null
            : $"{holds} If that is the role's surviving data, add --skip {role}. To erase it, add --overwrite.";
    }

    private static IEnumerable<string> Blockers(RebuildFacts facts, StartRules rules)
    {
        foreach (var blocker in facts.Databases.Select(database => database.Blocker).OfType<string>())
            yield return blocker;
        foreach (var role in facts.Roles.Where(role => facts.Mapping.Databases.ContainsKey(role.Name.Value)))
        {
            foreach (
                var problem in rules.ProblemsOf(role).Where(one => one.Resource == role.Replication!.Resource.Value)
            )
                yield return $"Database {role.Name} cannot be restored {problem.Message}";
        }

        var targets =
            from disk in facts.Disks.SelectMany(role => role.Disks)
            from target in disk.Targets
            select (disk.Volume.Id, target.Node, Path: target.Disk.StablePath ?? target.Disk.Path);
        var copies =
            from disk in facts.NewDisks
            from copy in disk.Request.Copies
            select (Id: $"replicated disk {disk.Request.Name}", copy.Node, Path: copy.Device);
        var shared =
            from use in targets.Concat(copies)
            group use.Id by (use.Node, use.Path) into same
            where same.Count() > 1
            select $"{string.Join(" and ", same)} have the same device, {same.Key.Path}. Correct --devices.";
        foreach (var blocker in shared.Distinct())
            yield return blocker;
    }

    private static IEnumerable<string> MappingWarnings(RebuildFacts facts)
    {
        var mapping = facts.Mapping;
        var nodes = facts
            .Former.Nodes.Where(node => node.Kind == NodeKind.Member)
            .Select(node => $"{node.Name} by {mapping.Nodes.GetValueOrDefault(node.Name, "no node")}");
        yield return $"Nodes are replaced: {string.Join(", ", nodes)}. To change that, add --nodes OLD=NEW.";
        if (mapping.IsRehearsal)
            yield break;
        yield return "The former hosts must stay off. Their node settings, fence devices, console certificate and "
            + "management role are not restored.";
        var dropped = facts
            .Configuration.Roles.Values.Select(role => role.Value)
            .Where(role => role.IsJobOnly() && !role.Deleting)
            .Select(role => role.Name)
            .Except(facts.Roles.Select(role => role.Name))
            .ToList();
        if (dropped.Count > 0)
            yield return $"These jobs are renamed for their new nodes, or have none: {string.Join(", ", dropped)}. "
                + "File and image snapshots under these names stay, and are no longer pruned.";
        foreach (var other in facts.Former.Vaults.Select(vault => vault.Location).Distinct())
        {
            if (mapping.IsOtherVault(other) && !facts.LostVaults.Contains(other.TrimEnd('/')))
                yield return $"Jobs use the vault {other}, which this plan does not read. "
                    + $"If this vault takes its place, add --replaces-vault {PlanText.Quote(other)}.";
        }

        if (!SealedPassword.IsReference(mapping.Vault.PasswordFile) && mapping.Vault.PasswordFile.Length > 0)
            yield return $"This vault's jobs will read {mapping.Vault.PasswordFile}. Keep that file on every node.";
    }

    private static IEnumerable<string> RoleWarnings(RebuildFacts facts, RoleSpec role)
    {
        var former = facts.Configuration.Roles[role.Name].Value;
        if (role.Replication is not null && role.PossibleOwners.Length < former.PossibleOwners.Length)
            yield return $"Database {role.Name} gets {role.PossibleOwners.Length} of {former.PossibleOwners.Length} "
                + "members, without never-promote, never-synchronous, apply-delay and synchronous-standbys."
                + (role.PossibleOwners.Length == 1 ? " It commits without a standby (on-standby-loss: continue)." : "");
        if (former.Replication?.Adopt is not null && role.Replication?.Adopt is null)
            yield return $"Database {role.Name} was adopted. Check its parameters and pg-hba afterwards, because "
                + "configuration files outside its data directory may be missing.";
        if (facts.Mapping.Owners?.GetValueOrDefault(role.Name.Value) is { } node && former.PossibleOwners.Length != 1)
            yield return $"Role {role.Name} is restricted to node {node}, the only one that gets its local data.";
        var moved = former.Resources.Select(one => one.Text("address")?.Split('/')[0]).OfType<string>();
        if (former.Resources.Any(one => one.Type == "fleet-server") && moved.Any(facts.Mapping.Addresses.ContainsKey))
            yield return "The fleet server's address changes, but its machines keep the URL with which they enrolled. "
                + "Update its DNS name, or forward the former address.";
    }

    private static IEnumerable<string> ServicesWithoutData(RebuildFacts facts, StartRules rules) =>
        from role in rules.Started
        where role.Resources.Any(one => one.Type == "service")
        where !role.Resources.Any(one => one.Type == "disk") && !role.SharedVolumes.Any()
        where !facts.Items.Any(item => item.Role == role.Name.Value)
        select $"Role {role.Name} has no backup of its own, so its service starts with the files on the new hosts. "
            + $"If it keeps data, add --skip {role.Name}, and restore that first.";

    private static IEnumerable<string> NotRestored(RebuildFacts facts, List<RecoverySnapshot> restored)
    {
        var used = restored.Select(snapshot => snapshot.Id).ToHashSet();
        return from item in VaultItem.In(facts.Snapshots)
            where !item.Snapshots.Any(snapshot => used.Contains(snapshot.LastingId))
            select $"Not restored: {item.Name}. See '{item.Command}'.";
    }

    private static bool CopiesFromReplacedVault(RoleSpec role, RebuildMapping mapping) =>
        role.IsJobOnly()
        && StartRules.OptionsOf(role) is CopyJob copy
        && mapping.IsFormerVault(copy.Source.Location)
        && !mapping.IsOtherVault(copy.Vault.Location);

    private static IEnumerable<string> Remaining(RebuildFacts facts, StartRules rules)
    {
        foreach (var (role, reason) in rules.Stopped)
            yield return $"Role {role} stays stopped, because {reason}."
                + (facts.Mapping.Databases.ContainsKey(role.Value) ? " Its database is restored when it starts." : "");
        foreach (var item in facts.Items.Where(item => item is { Kind: RebuildItemKind.Database, Role: null }))
            yield return $"No role runs the database in {item.Name}. Start its server, and resume its backups.";
        foreach (var item in facts.Mapping.IsRehearsal ? [] : facts.Items.Where(rules.MustBeLoaded))
            yield return $"Load the dump in {item.Name} into its database. Job {item.Source} stays paused, because "
                + "its next run would overwrite the dump.";
        var targets = facts.Roles.Select(StartRules.OptionsOf).OfType<VaultJob>().Select(job => job.Vault.Location);
        foreach (var vault in facts.LostVaults.Intersect(targets.Select(location => location.TrimEnd('/'))))
            yield return $"The vault {vault} was not found, so the backups into it stay paused. If this vault takes "
                + $"its place, rebuild with --replaces-vault {PlanText.Quote(vault)}. Otherwise, change the policies.";
        if (facts.Roles.Any(role => CopiesFromReplacedVault(role, facts.Mapping)))
            yield return $"This vault was the copy of {facts.Mapping.FormerVault} and now takes its place, so the "
                + "backups have no second copy. Add a copy to another vault, with the same retention. Keep this vault "
                + "among the policy's copies until the new one has all snapshots: its retention protects the archive.";
        foreach (var policy in facts.Mapping.IsRehearsal ? [] : facts.Policies)
        {
            var named = policy.Things.Select(one => ConfigurationMapper.IsNamedAfterNode(one) ? one.Name : one.Node);
            var former = facts.Former.Nodes.Select(node => node.Name);
            foreach (var node in former.Except(facts.Mapping.Nodes.Keys).Intersect(named))
                yield return $"Policy {policy.Name} names node {node}, which has no replacement. Those items get no "
                    + "backups until you move or remove them in the policy and apply it.";
        }

        yield return facts.Mapping.IsRehearsal
            ? "A rehearsal leaves production's data and secrets on these hosts. Erase them afterwards."
            : "Retention, syncs and the remaining jobs stay paused. When all data is back and checked, run "
                + "'holdfast recover cluster --complete'.";
    }
}
