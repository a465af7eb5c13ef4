using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Recoveries;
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
            && OptionsOf(job) switch
            {
                ManifestJob or DatabaseJob { Role: not null } => true,
                (BackupJob or ImageJob) and var backup => backup.DataPaths().Any()
                    && backup.DataPaths().All(IsInService),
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
        select problem;

    private static JobOptions? OptionsOf(RoleSpec role) =>
        role.Sync is null && role.Resources.FirstOrDefault(one => one.Type == JobRoles.ResourceType) is { } job
            ? JobKinds.OptionsOf(role.Name.Value, job)
            : null;

    private static IEnumerable<RoleName> Needs(RoleSpec role) =>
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
        var backups = _facts
            .Roles.Where(job => job == role || (job.IsJobOnly() && Needs(job).Contains(role.Name)))
            .Select(OptionsOf)
            .ToList();
        if (backups.OfType<DatabaseJob>().FirstOrDefault(job => job.Role is null) is { } database)
            return $"its database has backups of its own. Restore it with 'holdfast database restore {database.Name}'";
        var paths = role
            .Resources.SelectMany(DataPathsOf)
            .Concat(backups.OfType<BackupJob>().SelectMany(job => job.DataPaths()));
        return paths
            .Where(path => !RolesRestoring(path).Any())
            .Select(path => $"{path} is not on a restored disk. Restore it with 'holdfast restore'")
            .FirstOrDefault();
    }

    private bool IsInService(string path) => RolesRestoring(path).Any(role => !_stopped.ContainsKey(role));

    private IEnumerable<RoleName> RolesRestoring(string path) =>
        from volume in _facts.Disks.SelectMany(role => role.Disks).Select(disk => disk.Volume)
        where PathParts.IsIn(path, volume.Path) || path == volume.Device
        select new RoleName(volume.Role);
}
