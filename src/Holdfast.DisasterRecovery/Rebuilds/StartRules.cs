using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Recoveries;
using Holdfast.DisasterRecovery.Volumes;
using Holdfast.Protection.Patterns;

namespace Holdfast.DisasterRecovery.Rebuilds;

/// <summary>Decides which roles and jobs may run once a rebuild has restored its disks and databases. Pure.</summary>
internal sealed class StartRules
{
    private readonly RebuildFacts _facts;
    private readonly SortedDictionary<RoleName, string> _stopped = [];

    public StartRules(RebuildFacts facts)
    {
        _facts = facts;
        // Stopping one role can stop those that need it.
        for (var count = -1; count != _stopped.Count; )
        {
            count = _stopped.Count;
            foreach (var role in Started.ToList())
            {
                if (WhyStopped(role) is { } reason)
                    _stopped[role.Name] = reason;
            }
        }
    }

    /// <summary>Gets the roles that stay stopped, each with the reason as a clause.</summary>
    public IReadOnlyDictionary<RoleName, string> Stopped => _stopped;

    public IEnumerable<RoleSpec> Started =>
        _facts.Roles.Where(role => !role.IsJobOnly() && !_stopped.ContainsKey(role.Name));

    /// <summary>Gets the jobs that back up only what is restored and running.</summary>
    public IEnumerable<RoleSpec> Backups =>
        _facts.Roles.Where(job =>
            job.IsJobOnly()
            && !Needs(job).Any(_stopped.ContainsKey)
            && !_facts.Skipped.Contains(job.Name.Value)
            && !ItemsOf(job).Any(MustBeLoaded)
            && !_facts.LostVaults.Contains(job.Resources[0].Text("vault")?.TrimEnd('/'))
            && OptionsOf(job) switch
            {
                ManifestJob or DatabaseJob { Role: not null } => true,
                BackupJob { Machine: true } => job.Resources[0].Text("policy") is not null,

                // A server outside a role does not run until the administrator starts it.
                DatabaseJob => ItemsOf(job).Any(item => item.Role is not null),
                (BackupJob or ImageJob) and var backup => backup.DataPaths().Any()
                    && backup.DataPaths().All(path => IsInService(job, path)),
                _ => false,
            }
        );

    /// <summary>The problems that restoring the data does not solve. A blank disk has no file system yet.</summary>
    public IEnumerable<RestoreProblem> ProblemsOf(RoleSpec role) =>
        from resource in role.Resources
        where resource.Desired == DesiredState.Online
        from problem in _facts.Problems
        where problem.Role == role.Name.Value && problem.Resource == resource.Name.Value
        where !(resource.Type == "disk" && problem.Key is "device" or "filesystem")
        where !(problem.Key is "disks" or "path" && IsRestored(role, resource))
        select problem;

    /// <summary>Whether an item may be the dump of a database that nothing else restores.</summary>
    public bool MustBeLoaded(RebuildItem item)
    {
        var role = item.Role ?? item.Volume?.Role;
        return item.IsDump
            && !_facts.Disks.Any(one => one.First.Volume.Role == role && !one.First.IsCreatedEmpty)
            && !_facts.Mapping.Databases.ContainsKey(role ?? "")
            && !_facts.Items.Any(one =>
                one.Kind == RebuildItemKind.Database && (one.Role, one.Node) == (item.Role, item.Node)
            );
    }

    public static JobOptions? OptionsOf(RoleSpec role) =>
        role.Sync is null && role.Resources.FirstOrDefault(one => one.Type == JobRoles.ResourceType) is { } job
            ? JobKinds.OptionsOf(role.Name.Value, job)
            : null;

    public static IEnumerable<RoleName> Needs(RoleSpec role) =>
        role
            .Affinity.Where(other => other.Required)
            .Select(other => other.Role)
            .Concat(role.SharedVolumes)
            .Concat(role.StandbyOf is { } database ? [database] : []);

    private static IEnumerable<string> DataPathsOf(ResourceSpec resource) =>
        resource.Type switch
        {
            "virtual-machine" => resource.Phrases("disks"),
            "fleet-server" or "vault-server" => resource.Phrases("path"),
            "ocf" when resource.Map("parameters").TryGetValue("device", out var device) => [device],
            _ => [],
        };

    private string? WhyStopped(RoleSpec role)
    {
        if (_facts.Skipped.Contains(role.Name.Value))
            return "--skip names it";
        if (_facts.Configuration.Roles[role.Name].Value.Desired == DesiredState.Offline)
            return "it was stopped at the time of the manifest";
        if (_facts.Mapping.IsRehearsal && !role.Resources.Any(RoleMapper.IsRehearsed))
            return "a rehearsal starts no applications";
        if (!_facts.Mapping.IsRehearsal && WhyDataIsMissing(role) is { } missing)
            return missing;
        if (
            ProblemsOf(role).Select(one => $"{one.Resource}.{one.Key} {one.Message.TrimEnd('.')}").ToList()
            is [_, ..] problems
        )
            return $"the new nodes cannot run it: {string.Join("; ", problems)}";
        return Needs(role).Where(_stopped.ContainsKey).Select(other => $"it needs role {other}").FirstOrDefault();
    }

    private string? WhyDataIsMissing(RoleSpec role)
    {
        if (role.Resources.Any(resource => RecoveryResources.KindOf(resource.Type) is not null))
            return "it has an instant recovery, whose changes are not in the vault";
        if (_facts.Items.FirstOrDefault(item => item.Role == role.Name.Value && MustBeLoaded(item)) is { } dump)
            return $"it has only the dump in {dump.Path}, and would start with an empty database";
        var jobs = _facts
            .Roles.Where(job => job == role || (job.IsJobOnly() && Needs(job).Contains(role.Name)))
            .ToList();
        var missing = jobs.Where(job => !ItemsOf(job).Any()).Select(OptionsOf).OfType<DatabaseJob>();
        if (missing.FirstOrDefault(job => job.Role is null) is { } database)
            return $"its database is not restored. Restore it with 'holdfast database restore {database.Name}'";
        var backups = jobs.Select(OptionsOf).Where(job => job is BackupJob or ImageJob);
        return role
            .Resources.SelectMany(DataPathsOf)
            .Concat(backups.SelectMany(job => job is ImageJob image ? [image.Path] : job!.DataPaths()))
            .Where(path => !IsRestored(role, path))
            .Select(path => $"{path} is not restored. Restore it with 'holdfast restore'")
            .FirstOrDefault();
    }

    private bool IsRestored(RoleSpec role, ResourceSpec resource) =>
        DataPathsOf(resource).Any() && DataPathsOf(resource).All(path => IsRestored(role, path));

    // Local data must be on every node that may run the role, and come from one that could run it before.
    private bool IsRestored(RoleSpec role, string path)
    {
        var disks = _facts.Disks.SelectMany(one => one.Disks).Where(disk => disk.LostDevice == path);
        if (disks.Concat(DisksWith(path)).Any(disk => !disk.IsCreatedEmpty))
            return true;
        var before = _facts.Configuration.Roles[role.Name].Value;
        var items = _facts.Items.Where(item => PathParts.IsIn(path, item.Path)).ToList();
        return items.Exists(item => item.Volume is not null)
            || _facts
                .Mapping.Members.Where(node => MayRun(role, node))
                .All(node => items.Exists(item => item.Node == node && MayRun(before, item.FormerNode!)));

        static bool MayRun(RoleSpec role, string node) =>
            role.PossibleOwners.IsEmpty || role.PossibleOwners.Contains(new(node));
    }

    private bool IsInService(RoleSpec job, string path) =>
        DisksWith(path).Any(disk => !_stopped.ContainsKey(new(disk.Volume.Role)))
        || ItemsOf(job).Any(item => item.Volume is null && PathParts.IsIn(path, item.Path));

    private IEnumerable<RebuildItem> ItemsOf(RoleSpec job) =>
        _facts.Items.Where(item => item.Backups.Contains(job.Name.Value));

    private IEnumerable<VolumeFacts> DisksWith(string path) =>
        _facts
            .Disks.SelectMany(role => role.Disks)
            .Where(disk => PathParts.IsIn(path, disk.Volume.Path) || path == disk.Volume.Device);
}
