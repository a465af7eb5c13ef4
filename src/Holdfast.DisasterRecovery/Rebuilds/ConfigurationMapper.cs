using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Holdfast.Cluster.Data;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Contracts.Vaults;
using Holdfast.Model.Items;
using Holdfast.Store.Backup;
using Holdfast.Store.Registry;

namespace Holdfast.DisasterRecovery.Rebuilds;

/// <summary>Adapts a manifest's configuration backup to the new hosts. Pure.</summary>
internal sealed class ConfigurationMapper(RebuildMapping mapping)
{
    private const string Policies = RegistryKeys.Management + "policies";
    private const string Vaults = RegistryKeys.Management + StoredVaults.Document;
    private const string Histories = RegistryKeys.Management + StoredItemHistories.Document;
    private const string Users = RegistryKeys.Management + "people";

    /// <summary>The vaults that were registered in a cluster, by name.</summary>
    public static Dictionary<string, JobVault> RegisteredVaults(ClusterBackup backup) =>
        VaultsIn(VaultDocument(backup))
            .ToDictionary(
                vault => (string)vault["name"]!,
                vault => new JobVault((string)vault["location"]!, (string)vault["passwordFile"]!)
            );

    public static IReadOnlyList<Policy> PoliciesIn(ClusterBackup backup) =>
        backup.Records.TryGetValue(Policies, out var stored)
            ? JsonSerializer.Deserialize(stored.Span, PolicyJson.Default.PoliciesRecord)!.Policies
            : [];

    /// <param name="localVaults">The new cluster's vault registrations, which are kept; null for none.</param>
    public ClusterBackup Map(ClusterBackup backup, JsonElement? localVaults)
    {
        var records = backup.Records.ToBuilder();
        var view = backup.ToView();
        var roles = view.Roles.Values.Select(role => role.Value).ToList();
        records.RemoveRange(view.Disks.Keys.Select(name => RegistryKeys.Disks + name)); // Their devices are lost.
        records.RemoveRange(roles.Select(role => RegistryKeys.Role(role.Name)));
        var policies = PoliciesIn(backup);
        var type = StoredItemHistories.Default.ItemHistories;
        var histories = records.TryGetValue(Histories, out var stored)
            ? JsonSerializer.Deserialize(stored.Span, type)!
            : ItemHistories.Empty;
        if (new PolicyJobMapper(mapping).Map(histories, Kept(roles)) is var moved && moved != histories)
            records[Histories] = JsonSerializer.SerializeToUtf8Bytes(moved, type);
        foreach (var role in Kept(roles).Select(Map).OfType<RoleSpec>())
        {
            records[RegistryKeys.Role(role.Name)] = RegistryJson.Encode(role, RegistryJson.Default.RoleSpec);

            // The rebuild fills a new device, so the record of the lost one must not follow the disk there.
            records.RemoveRange(
                from resource in role.Resources
                where resource.Text("device") != view.FindResource(role.Name, resource.Name)?.Text("device")
                select DataWrites.Forget(role.Name, resource.Name).Key
            );

            // A database whose identity is recorded refuses a restore. Its restore map names that identity instead.
            if (mapping.Databases.ContainsKey(role.Name.Value))
                records.RemoveRange([
                    RegistryKeys.Replication(role.Name),
                    DataWrites.Forget(role.Name, role.Replication!.Resource).Key,
                ]);
        }

        if (mapping.IsRehearsal)
            records.RemoveRange(
                backup.Records.Keys.Where(key =>
                    key.StartsWith(RegistryKeys.Management, StringComparison.Ordinal) && key != Users
                )
            );
        if (records.ContainsKey(Policies))
        {
            records[Policies] = JsonSerializer.SerializeToUtf8Bytes(
                new PoliciesRecord([.. policies.Select(Map)]),
                PolicyJson.Default.PoliciesRecord
            );
        }

        records[Vaults] = MergeVaults(mapping.IsRehearsal ? new JsonObject() : VaultDocument(backup), localVaults);
        return backup with { Records = records.ToImmutable() };
    }

    private static JsonNode VaultDocument(ClusterBackup backup) =>
        backup.Records.TryGetValue(Vaults, out var stored) ? JsonNode.Parse(stored.Span)! : new JsonObject();

    private static List<JsonNode> VaultsIn(JsonNode? document) =>
        [.. (document?["vaults"]?.AsArray() ?? []).Select(vault => vault!.DeepClone())];

    private IEnumerable<RoleSpec> Kept(List<RoleSpec> roles) =>
        from role in roles
        where !role.Deleting && role.Name != ManagementRole.Name
        where !(role.IsJobOnly() && mapping.IsRehearsal)
        select role;

    // The mapping is no edit by a person, so a policy goes on updating its job without asking.
    private RoleSpec? Map(RoleSpec role)
    {
        if (new PolicyJobMapper(mapping).Map(role) is not { } renamed)
            return null;
        var mapped = new RoleMapper(mapping).Map(renamed);
        return JobDigest.IsIntact(role) ? JobDigest.Add(mapped) : mapped;
    }

    public static bool IsNamedAfterNode(PolicyThing item) => item.Kind is ThingKind.Node or ThingKind.Machine;

    private Policy Map(Policy policy) =>
        policy with
        {
            Things = [.. policy.Things.Select(Map)],
            Schedule = policy.Schedule with
            {
                Preferred = [.. mapping.MapNodes(policy.Schedule.Preferred)],
                Required = [.. mapping.MapOwners(policy.Schedule.Required)],
            },
        };

    private PolicyThing Map(PolicyThing item) =>
        item with
        {
            Name = mapping.MapItemName(Phrases.Word(item.Kind), item.Name),
            Node = item.Node is null ? null : mapping.Nodes.GetValueOrDefault(item.Node, item.Node),
        };

    // The document's type belongs to the management service, so its other fields pass through unread.
    private byte[] MergeVaults(JsonNode document, JsonElement? localVaults)
    {
        var former = VaultsIn(document);
        foreach (var vault in former)
        {
            if ((string?)vault["node"] is { } node)
                vault["node"] = mapping.Nodes.GetValueOrDefault(node);
            if (mapping.IsFormerVault((string?)vault["location"]))
                (vault["location"], vault["passwordFile"]) = (mapping.Vault.Location, mapping.Vault.PasswordFile);
        }

        var local = VaultsIn(localVaults is { } json ? JsonObject.Create(json) : null);
        document["vaults"] = new JsonArray([.. local.UnionBy(former, vault => (string?)vault["name"])]);
        return Encoding.UTF8.GetBytes(document.ToJsonString());
    }
}
