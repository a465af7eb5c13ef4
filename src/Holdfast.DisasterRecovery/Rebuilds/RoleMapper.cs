using System.Text.RegularExpressions;
using Holdfast.Agent.Declarations;
using Holdfast.Agent.Resources.Postgres;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Volumes;
using Holdfast.Configuration;
using Holdfast.Contracts.Disks;
using Holdfast.Contracts.Jobs;
using Holdfast.DisasterRecovery.Storage;

namespace Holdfast.DisasterRecovery.Rebuilds;

/// <summary>Adapts a role of the former cluster to the new hosts. Pure.</summary>
internal sealed class RoleMapper(RebuildMapping mapping)
{
    // Anything else could reach production: an application has its addresses and passwords.
    private static readonly string[] RehearsedTypes = ["disk", VolumeSpec.ResourceType, PostgresKeys.Type];

    private static readonly string[] MemberKeys =
    [
        PostgresKeys.NeverPromote,
        PostgresKeys.NeverSynchronous,
        PostgresKeys.ApplyDelay,
        PostgresKeys.SynchronousStandbys,
    ];

    public static bool IsRehearsed(ResourceSpec resource) => RehearsedTypes.Contains(resource.Type);

    /// <summary>Returns the adapted role. It is stopped, unless it is a job, which the restore pauses.</summary>
    public RoleSpec Map(RoleSpec role)
    {
        var owners = mapping.MapOwners([.. role.PossibleOwners.Select(node => node.Value)]);
        if (role.Replication is not null)
            owners = [.. owners.Union(mapping.Members).Take(role.PossibleOwners.Length)];
        var preferred = mapping.MapNodes(role.PreferredOwners.Select(node => node.Value));
        if (mapping.Owners?.GetValueOrDefault(role.Name.Value) is { } only)
            (owners, preferred) = ([only], preferred.FindAll(node => node == only));
        var endpoints = role.Sync?.Endpoints.Select(endpoint =>
            endpoint.Node is { } node && mapping.Nodes.TryGetValue(node.Value, out var next)
                ? endpoint with
                {
                    Node = new(next),
                }
                : endpoint
        );
        return SpecCompiler.Complete(
            role with
            {
                Desired = role.IsJobOnly() ? role.Desired : DesiredState.Offline,
                Maintenance = null,
                Recoveries = 0,
                Successions = [],
                PossibleOwners = [.. owners.Select(name => new NodeName(name))],
                PreferredOwners = [.. preferred.Select(name => new NodeName(name))],
                Failback = preferred.Count == 0 ? Failback.Never : role.Failback,
                Sync = endpoints is null ? null : role.Sync! with { Endpoints = [.. endpoints] },
                Resources = [.. role.Resources.Select(resource => Map(role, resource, owners.Count))],
            }
        );
    }

    private ResourceSpec Map(RoleSpec role, ResourceSpec resource, int owners)
    {
        if (mapping.IsRehearsal && !IsRehearsed(resource))
            return resource with { Desired = DesiredState.Offline };
        return resource.Type switch
        {
            "disk" => MapDisk(role, resource),
            JobRoles.ResourceType => MapImage(MapJob(resource)),
            PostgresKeys.Type => MapDatabase(role, MapAddresses(resource), owners),
            _ => MapAddresses(resource),
        };
    }

    // The restored file system keeps its UUID, so a declaration by UUID stays valid.
    private ResourceSpec MapDisk(RoleSpec role, ResourceSpec disk) =>
        mapping.Devices.TryGetValue($"{role.Name}/{disk.Name}", out var device) && DiskSource.Of(disk)?.Uuid is null
            ? new DiskDeclaration(device).ApplyTo(disk)
            : disk;

    private ResourceSpec MapImage(ResourceSpec job) =>
        mapping.DevicePaths?.GetValueOrDefault(job.Text("path") ?? "") is { } device
            ? job with
            {
                Properties = job.Properties.SetItem("path", PropertyValue.Of(device)),
            }
            : job;

    private ResourceSpec MapJob(ResourceSpec job)
    {
        job = MapVault(job, "vault", "password-file");

        // If a copy replaces the former vault, it must not become its own source.
        return job.Text("vault")?.TrimEnd('/') == mapping.Vault.Location.TrimEnd('/')
            ? job
            : MapVault(MapVault(job, "from-vault", "from-password-file"), "heal-from", CheckJob.HealPasswordsKey);
    }

    private ResourceSpec MapVault(ResourceSpec job, string locationKey, string passwordKey)
    {
        var index = job.Phrases(locationKey).ToList().FindIndex(mapping.IsFormerVault);
        if (index < 0)
            return job;
        return job with
        {
            Properties = job
                .Properties.SetItem(locationKey, Replace(locationKey, mapping.Vault.Location))
                .SetItem(passwordKey, Replace(passwordKey, mapping.Vault.PasswordFile)),
        };

        PropertyValue Replace(string key, string value) =>
            job.Properties.GetValueOrDefault(key)?.Items is { } items
                ? PropertyValue.Of(items.Select((item, at) => at == index ? value : item))
                : PropertyValue.Of(value);
    }

    private ResourceSpec MapDatabase(RoleSpec role, ResourceSpec database, int members)
    {
        var keys = database.Properties.ToBuilder();
        foreach (var key in new[] { PostgresKeys.NeverPromote, PostgresKeys.NeverSynchronous }.Where(keys.ContainsKey))
            keys[key] = PropertyValue.Of(mapping.MapNodes(database.List(key).Select(name => new NodeName(name).Value)));
        if (keys.ContainsKey(PostgresKeys.ApplyDelay))
            keys[PostgresKeys.ApplyDelay] = PropertyValue.Of(
                from delay in database.Map(PostgresKeys.ApplyDelay)
                from node in mapping.MapNodes([new NodeName(delay.Key).Value])
                select KeyValuePair.Create(node, delay.Value)
            );
        if (members < role.PossibleOwners.Length)
        {
            keys.RemoveRange(MemberKeys);
            if (members <= 2 && database.Text(PostgresKeys.Replication) != "asynchronous")
                keys[PostgresKeys.OnStandbyLoss] = PropertyValue.Of(
                    members == 1 ? "continue" : database.Text(PostgresKeys.OnStandbyLoss) ?? "block"
                );
        }

        if (mapping.Databases.TryGetValue(role.Name.Value, out var restore))
        {
            // Without 'adopt', a missing pg-hba would admit every address.
            if (keys.ContainsKey(PostgresKeys.Adopt))
                keys.TryAdd(PostgresKeys.PgHba, PropertyValue.Of(Array.Empty<string>()));
            keys.RemoveRange([PostgresKeys.Adopt, PostgresKeys.AdoptData, PostgresKeys.AdoptConfig]);
            keys[PostgresKeys.Restore] = PropertyValue.Of(restore);
        }
        else if (role.Replication?.Adopt is { } adopted)
        {
            keys[PostgresKeys.Adopt] = PropertyValue.Of(mapping.MapOwners([adopted.Value])[0]);
        }

        if (mapping.IsRehearsal)
            keys.Remove(PostgresKeys.CloneFrom);
        return database with { Properties = keys.ToImmutable() };
    }

    private ResourceSpec MapAddresses(ResourceSpec resource) =>
        mapping.Addresses.Count == 0
            ? resource
            : resource with
            {
                Properties = resource.Properties.SetItems(
                    resource.Properties.Select(one => KeyValuePair.Create(one.Key, MapAddresses(one.Value)))
                ),
                Probes = [.. resource.Probes.Select(MapAddresses)],
                Idle = resource.Idle is null ? null : MapAddresses(resource.Idle),
            };

    private ProbeSpec MapAddresses(ProbeSpec probe) =>
        probe with
        {
            Target = probe.Target is null ? null : MapAddresses(probe.Target),
            Command = [.. probe.Command.Select(MapAddresses)],
        };

    private PropertyValue MapAddresses(PropertyValue value) =>
        value.Text is { } text ? PropertyValue.Of(MapAddresses(text))
        : value.Items is { } items ? PropertyValue.Of(items.Select(MapAddresses))
        : PropertyValue.Of(value.Entries!.Select(one => KeyValuePair.Create(one.Key, MapAddresses(one.Value))));

    // Whole addresses only, and in one pass, so that two can be swapped. A port may follow an IPv4 address.
    private string MapAddresses(string text)
    {
        var patterns = mapping.Addresses.Keys.Select(address =>
            address.Contains(':', StringComparison.Ordinal)
                ? $@"(?<![\w:]){Regex.Escape(address)}(?![\w:])"
                : $@"(?<![\w.]){Regex.Escape(address)}(?!\w)"
        );
        return Regex.Replace(text, string.Join('|', patterns), match => mapping.Addresses[match.Value]);
    }
}
