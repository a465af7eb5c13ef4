using Holdfast.Agent.Resources.Disks;
using Holdfast.Agent.Resources.Postgres.Archiving;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using static Holdfast.Agent.Resources.Postgres.PostgresKeys;

namespace Holdfast.Agent.Resources.Postgres;

/// <summary>Checks a <c>postgresql</c> resource and its role without a node.</summary>
internal sealed class PostgresValidator(RoleSpec role, ResourceSpec resource)
{
    private const long MinSlotWalBytes = 64 << 20;
    private const int FirstUnprivilegedPort = 1024;

    private static readonly TimeSpan MaxApplyDelay = TimeSpan.FromDays(7);

    private readonly PostgresSettings _settings = PostgresSettings.Of(role, resource);

    public IEnumerable<SpecProblem> Validate() =>
        [
            .. CheckRole(),
            .. CheckPlaces(),
            .. CheckMembers(),
            .. CheckReplication(),
            .. CheckOrigin(),
            .. CheckConfiguration(),
        ];

    private SpecProblem At(string key, string message) => new(ResourceProperties.PathOf(role, resource, key), message);

    private IEnumerable<SpecProblem> CheckRole()
    {
        var root = $"roles.{role.Name}";
        if (role.Resources.First(other => other.Type == resource.Type).Name != resource.Name)
            yield return At("type", "a role can have only one postgresql resource; declare another role for this one.");
        if (role.PossibleOwners.Length < 2)
            yield return new($"{root}.possible-owners", "must name the database's members: at least two nodes.");
        if (role.Mode == RoleMode.Everywhere)
            yield return new($"{root}.mode", "cannot be everywhere; a postgresql resource runs on all members anyway.");
        if (role.StandbyOf is not null)
            yield return new($"{root}.standby-of", "cannot be used in a role with a postgresql resource.");
        if (!resource.DependsOn.IsEmpty)
        {
            yield return At(
                "depends-on",
                "cannot be used: standbys run without the role's other resources. Make those depend on this one."
            );
        }

        if (resource.NonCritical)
            yield return At("critical", "cannot be false: a failed primary must fail over.");
        if (!resource.Probes.IsEmpty)
            yield return At("probes", "cannot be used: each member checks its own server.");
    }

    private IEnumerable<SpecProblem> CheckPlaces()
    {
        foreach (var problem in ResourceProperties.CheckPort(role, resource))
            yield return problem;
        if (_settings.Port < FirstUnprivilegedPort)
            yield return At(Port, $"is {_settings.Port}; only root can listen below {FirstUnprivilegedPort}.");
        if (resource.Text(HealthPort) is { } port && _settings.HealthPort is not (> 0 and <= ushort.MaxValue))
            yield return At(HealthPort, $"'{port}' is not a port from 1 to 65535.");
        else if (_settings.HealthPort == _settings.Port)
            yield return At(HealthPort, "is the database's own port; choose another.");
        if (_settings.User == "root" && resource.Text(User) is not null)
            yield return At(User, "cannot be root, because PostgreSQL refuses to run as root.");

        foreach (var key in (string[])[Data, Bin, AdoptData, AdoptConfig])
        {
            if (resource.Text(key) is not { } path)
                continue;
            if (!IsPlainPath(path))
                yield return At(key, $"is '{path}'; it must be an absolute path below /, without '.', '..' or '//'.");
            else if (role.Resources.FirstOrDefault(other => IsOnDisk(path, other)) is { } disk)
                yield return At(key, $"is on disk {disk.Name}, which only the primary mounts; use local storage.");
        }

        if (resource.Text(Data) is null && role.Resources.Any(other => IsOnDisk(_settings.Data, other)))
            yield return At(Data, $"defaults to {_settings.Data}, which is on a disk of the role; use local storage.");
    }

    private IEnumerable<SpecProblem> CheckMembers()
    {
        var (spec, delays) = (_settings.Replication, resource.Map(ApplyDelay));
        (string Key, IEnumerable<string> Names)[] lists =
        [
            (NeverPromote, resource.List(NeverPromote)),
            (NeverSynchronous, resource.List(NeverSynchronous)),
            (ApplyDelay, delays.Keys),
        ];
        foreach (var (key, names) in lists)
        {
            foreach (var name in names.Where(name => !IsMember(name)))
                yield return At(key, $"names '{name}', which is not one of the possible-owners.");
        }

        foreach (var (name, text) in delays)
        {
            if (!Durations.TryParse(text, out var delay) || delay < TimeSpan.FromSeconds(1) || delay > MaxApplyDelay)
                yield return At($"{ApplyDelay}.{name}", $"'{text}' is not a duration from 1s to 7d, such as 1h.");
        }

        if (lists.FirstOrDefault(list => list.Names.Any()).Key is not { } used)
            yield break;
        if (role.PossibleOwners.All(node => spec.WhyNeverPromoted(node) is not null))
            yield return At(used, "leaves no member that can be the primary.");
        else if (spec.Mode == ReplicationMode.Synchronous && role.PossibleOwners.Count(spec.MayBeSynchronous) < 2)
            yield return At(
                used,
                "leaves fewer than two members that can be synchronous; add one, or set 'replication: asynchronous'."
            );
    }

    private bool IsMember(string name) => role.PossibleOwners.Any(owner => owner.Value == NodeName.Normalize(name));

    private IEnumerable<SpecProblem> CheckReplication()
    {
        IEnumerable<SpecProblem> choices =
        [
            .. ResourceProperties.CheckChoice(role, resource, PostgresKeys.Replication, "synchronous", "asynchronous"),
            .. ResourceProperties.CheckChoice(role, resource, OnStandbyLoss, "block", "continue"),
            .. ResourceProperties.CheckChoice(role, resource, CloneFrom, "primary", "vault"),
            .. ResourceProperties.CheckDuration(
                role,
                resource,
                WriteTimeout,
                TimeSpan.FromSeconds(5),
                TimeSpan.FromHours(1)
            ),
        ];
        foreach (var problem in choices)
            yield return problem;

        var members = role.PossibleOwners.Count(_settings.Replication.MayBeSynchronous);
        if (_settings.Replication.Mode == ReplicationMode.Asynchronous)
        {
            foreach (var key in (string[])[OnStandbyLoss, SynchronousStandbys])
            {
                if (resource.Text(key) is not null)
                    yield return At(key, "applies only to synchronous replication; remove it.");
            }
        }
        else if (members == 2 && resource.Text(OnStandbyLoss) is null)
        {
            // Replication rule 5.
            yield return At(
                OnStandbyLoss,
                $"is required with two members{(members < role.PossibleOwners.Length ? " that can be synchronous" : "")}. With block, writes wait while either member is down. With continue, "
                    + "the primary commits alone, and there is no automatic failover until the standby has caught up."
            );
        }

        var standbys = Math.Max(members - 1, 1);
        if (
            resource.Text(SynchronousStandbys) is { } count
            && !(PostgresSettings.NumberOf(resource, SynchronousStandbys) is > 0 and var number && number <= standbys)
        )
            yield return At(
                SynchronousStandbys,
                $"is '{count}'; it must be from 1 to {standbys}, the number of standbys."
            );
        if (resource.Text(MaxLag) is { } lag && PostgresSettings.SizeOf(resource, MaxLag) is not > 0)
            yield return At(MaxLag, $"'{lag}' is not a size above 0, such as 16MiB.");
        if (
            resource.Text(MaxSlotWal) is { } wal
            && PostgresSettings.SizeOf(resource, MaxSlotWal) is not >= MinSlotWalBytes
        )
            yield return At(MaxSlotWal, $"'{wal}' is not a size of at least 64MiB, such as 4GiB.");
        if (
            resource.Text(DivergedWalRetention) is { } kept and not "forever"
            && PostgresSettings.RetentionOf(resource) is null
        )
            yield return At(
                DivergedWalRetention,
                Durations.TryParse(kept, out _)
                    ? $"'{kept}' is shorter than the minimum of 1h."
                    : $"{Durations.Complaint(kept).TrimEnd('.')}. For no limit, write forever."
            );
    }

    private IEnumerable<SpecProblem> CheckOrigin()
    {
        foreach (
            var problem in resource.Properties.ContainsKey(Restore) ? RestoreSource.Validate(_settings.Restore) : []
        )
            yield return At(Restore, problem);
        if (resource.Text(Adopt) is not { } node)
        {
            foreach (var key in (string[])[AdoptData, AdoptConfig])
            {
                if (resource.Text(key) is not null)
                    yield return At(key, "requires adopt, the node that has the database.");
            }

            yield break;
        }

        if (!IsMember(node))
            yield return At(Adopt, $"is '{node}'; it must be one of the possible-owners.");
        if (resource.Properties.ContainsKey(Restore))
            yield return At(Restore, "cannot be used with adopt; remove one of them.");
    }

    private IEnumerable<SpecProblem> CheckConfiguration()
    {
        var parameters = resource.Map(Parameters);
        foreach (var (name, value) in parameters)
        {
            if (PostgresParameters.WhyRefused(name, value) is { } reason)
                yield return At($"{Parameters}.{name}", reason);
        }

        if (PostgresParameters.WhyTooFewConnections(_settings.Parameters) is { } shortage)
            yield return At($"{Parameters}.max_connections", shortage);

        // One for each member, a clone and a base backup.
        const string Slots = "max_replication_slots";
        var needed = role.PossibleOwners.Length + 2;
        if (PostgresParameters.Number(_settings.Parameters, Slots) is { } slots && slots < needed)
            yield return At(
                $"{Parameters}.{Slots}",
                $"is {slots}; the members and their backups need at least {needed}."
            );

        foreach (var twins in parameters.Keys.GroupBy(name => name, StringComparer.OrdinalIgnoreCase))
        {
            if (twins.Count() > 1)
                yield return At($"{Parameters}.{twins.Key}", "is set more than once; names are case-insensitive.");
        }

        foreach (var (index, line) in resource.Phrases(PgHba).Index())
        {
            if (PgHbaLine.WhyInvalid(line) is { } reason)
                yield return At(PgHba, $"line {index + 1} {reason}");
        }
    }

    private static bool IsOnDisk(string path, ResourceSpec disk) =>
        RoleDisks.FolderOf(disk) is { } mount && RoleDisks.IsWithin(path, mount);

    public static bool IsPlainPath(string path) =>
        !path.Any(char.IsControl)
        && Path.TrimEndingDirectorySeparator(path).Split('/') is ["", .. { Length: > 0 } parts]
        && parts.All(part => part is not ("" or "." or ".."));
}
