using System.Collections.Immutable;
using System.Globalization;
using Holdfast.Agent.Resources.Addresses;
using Holdfast.Agent.Resources.Postgres;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Databases;
using Properties = System.Collections.Immutable.ImmutableSortedDictionary<string, Holdfast.Cluster.Roles.PropertyValue>;

namespace Holdfast.Agent.Databases;

/// <summary>Turns requests into roles, which are then validated and applied like any YAML.</summary>
internal static class DatabaseDeclarations
{
    private static readonly ResourceName Database = new("db");

    /// <summary>The database's role, followed by the role of its read address if it has one.</summary>
    public static IReadOnlyList<RoleSpec> Create(DatabaseCreateRequest request)
    {
        var properties = Properties
            .Empty.With(PostgresKeys.Port, request.Port)
            .With(PostgresKeys.Data, request.Data)
            .With(PostgresKeys.User, request.User)
            .With(PostgresKeys.Adopt, request.Adopt is { } adopt ? new NodeName(adopt.Node ?? "").Value : null)
            .With(PostgresKeys.AdoptData, request.Adopt?.Data)
            .With(PostgresKeys.AdoptConfig, request.Adopt?.Config);
        if (request.Restore is { Count: > 0 } restore)
            properties = properties.SetItem(PostgresKeys.Restore, PropertyValue.Of(NoNulls(restore, "restore")));

        var database = new ResourceSpec
        {
            Name = Database,
            Type = PostgresKeys.Type,
            Properties = Apply(properties, request.Settings ?? new(), reset: []),
        };
        var role = new RoleSpec
        {
            Name = new(EntityName.Require(request.Name, "database")),
            PossibleOwners = NodesOf(request.Nodes ?? []),
            Resources = request.Address is { } address
                ? [database, Address(address) with { DependsOn = [Database] }]
                : [database],
        };
        if (request.ReadAddress is not { } readAddress)
            return [role];

        if (readAddress.Split('/')[0] == request.Address?.Split('/')[0])
            throw Invalid("read-address: must differ from the primary's address.");
        return
        [
            role,
            new()
            {
                Name = new($"{role.Name}-read"),
                StandbyOf = role.Name,
                Resources = [Address(readAddress)],
            },
        ];
    }

    public static RoleSpec Update(RoleSpec role, DatabaseUpdateRequest request)
    {
        var members = request.Nodes is { } nodes ? NodesOf(nodes) : role.PossibleOwners;
        var resource = role.Resources.First(resource => resource.Type == PostgresKeys.Type);
        var properties = Apply(resource.Properties, request.Settings ?? new(), request.ResetParameters ?? []);
        if (PostgresSettings.Of(role, resource) is { Adopt: { } adopt } && !members.Contains(adopt.Node))
        {
            properties = properties.RemoveRange([PostgresKeys.Adopt, PostgresKeys.AdoptData, PostgresKeys.AdoptConfig]);

            // Otherwise the default would come before the adopted rules.
            if (!properties.ContainsKey(PostgresKeys.PgHba))
                properties = properties.Add(PostgresKeys.PgHba, PropertyValue.Of(Enumerable.Empty<string>()));
        }

        var removed = role.PossibleOwners.Except(members).Select(node => node.Value).ToList();
        var changed = resource with { Properties = properties };
        var delays = changed.Map(PostgresKeys.ApplyDelay).Where(delay => !IsRemoved(delay.Key));
        properties = properties
            .With(
                PostgresKeys.NeverPromote,
                [.. changed.List(PostgresKeys.NeverPromote).Where(node => !IsRemoved(node))]
            )
            .With(
                PostgresKeys.NeverSynchronous,
                [.. changed.List(PostgresKeys.NeverSynchronous).Where(node => !IsRemoved(node))]
            )
            .With(PostgresKeys.ApplyDelay, delays.ToDictionary());
        return role with
        {
            PossibleOwners = members,
            PreferredOwners = [.. role.PreferredOwners.Where(members.Contains)],
            Resources = role.Resources.Replace(resource, resource with { Properties = properties }),
        };

        bool IsRemoved(string node) => removed.Contains(NodeName.Normalize(node));
    }

    private static Properties Apply(Properties properties, DatabaseSettings settings, IReadOnlyList<string> reset)
    {
        if (settings.Replication == ReplicationMode.Asynchronous)
            properties = properties.RemoveRange([PostgresKeys.OnStandbyLoss, PostgresKeys.SynchronousStandbys]);
        properties = properties
            .With(PostgresKeys.Replication, settings.Replication?.ToString().ToLowerInvariant())
            .With(PostgresKeys.OnStandbyLoss, settings.OnStandbyLoss?.ToString().ToLowerInvariant())
            .With(PostgresKeys.SynchronousStandbys, settings.SynchronousStandbys)
            .With(PostgresKeys.MaxLag, settings.MaxLag)
            .With(PostgresKeys.MaxSlotWal, settings.MaxSlotWal)
            .With(PostgresKeys.DivergedWalRetention, settings.DivergedWalRetention)
            .With(PostgresKeys.WriteTimeout, settings.WriteTimeout)
            .With(PostgresKeys.NeverPromote, settings.NeverPromote)
            .With(PostgresKeys.NeverSynchronous, settings.NeverSynchronous)
            .With(PostgresKeys.ApplyDelay, settings.ApplyDelay)
            .With(PostgresKeys.HealthPort, settings.HealthPort)
            .With(PostgresKeys.Bin, settings.Bin)
            .With(PostgresKeys.CloneFrom, settings.CloneFrom);
        if (settings.HealthPort == 0)
            properties = properties.Remove(PostgresKeys.HealthPort);
        if (settings.PgHba is { } lines)
            properties = properties.SetItem(PostgresKeys.PgHba, PropertyValue.Of(lines.Select(line => line ?? "")));

        var parameters = new Dictionary<string, string>(
            properties.GetValueOrDefault(PostgresKeys.Parameters)?.Entries
                ?? ImmutableSortedDictionary<string, string>.Empty,
            StringComparer.OrdinalIgnoreCase
        );
        foreach (var name in reset.Where(name => !parameters.Remove(name ?? "")))
            throw Invalid($"reset-parameter: {NearestName.Sentence("parameter", name ?? "", parameters.Keys)}");
        foreach (
            var (name, value) in NoNulls(settings.Parameters ?? parameters.ToDictionary(), PostgresKeys.Parameters)
        )
            parameters[name] = value;
        return parameters.Count == 0
            ? properties.Remove(PostgresKeys.Parameters)
            : properties.SetItem(PostgresKeys.Parameters, PropertyValue.Of(parameters));
    }

    private static ResourceSpec Address(string address) =>
        new()
        {
            Name = new("address"),
            Type = AddressResourceType.TypeName,
            Properties = Properties.Empty.With(
                "address",
                address.Length > 0 ? address : throw Invalid("address: is empty.")
            ),
        };

    private static ImmutableArray<NodeName> NodesOf(IEnumerable<string> names) =>
        [.. names.Select(name => new NodeName(name ?? ""))];

    private static IReadOnlyDictionary<string, string> NoNulls(IReadOnlyDictionary<string, string> map, string field) =>
        map.FirstOrDefault(entry => entry.Value is null).Key is { } key
            ? throw Invalid($"{field}.{key}: must be a string.")
            : map;

    private static Properties With(this Properties properties, string key, string? text) =>
        text is null ? properties
        : text.Length == 0 ? properties.Remove(key)
        : properties.SetItem(key, PropertyValue.Of(text));

    private static Properties With(this Properties properties, string key, int? number) =>
        properties.With(key, number?.ToString(CultureInfo.InvariantCulture));

    private static Properties With(this Properties properties, string key, IReadOnlyList<string>? items) =>
        items is null ? properties
        : items.Count == 0 ? properties.Remove(key)
        : properties.SetItem(key, PropertyValue.Of(items.Select(item => item ?? "")));

    private static Properties With(this Properties properties, string key, IReadOnlyDictionary<string, string>? map) =>
        map is null ? properties
        : map.Count == 0 ? properties.Remove(key)
        : properties.SetItem(key, PropertyValue.Of(NoNulls(map, key)));

    private static HoldfastException Invalid(string problem) =>
        new(ErrorKind.Invalid, "request.invalid", problem, "Nothing was changed.");
}
