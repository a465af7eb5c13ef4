using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text.Json;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration.Jobs;
using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Policies;
using Holdfast.Management.Policies.Kinds;

namespace Holdfast.Management.Fleet;

/// <summary>Turns the fleet items of valid policies into the fleet server's jobs. Pure.</summary>
internal static class FleetJobCompiler
{
    /// <param name="stored">Null if this cluster has never stored a policy.</param>
    /// <returns>
    /// Null without stored policies: a rebuilt cluster must not take the jobs from a fleet server that survived.
    /// </returns>
    public static FleetJobList? Compile(PoliciesRecord? stored, IReadOnlyCollection<PolicyVault> vaults)
    {
        if (stored is null)
            return null;
        var list = new FleetJobList(
            "",
            [
                .. from policy in stored.Policies.OrderBy(policy => policy.Name, StringComparer.Ordinal)
                from item in policy.Fleet ?? []
                select Compile(policy, item, vaults),
            ]
        );
        var hash = SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes(list, FleetJson.Default.FleetJobList));
        return list with { Revision = Convert.ToHexStringLower(hash)[..16] };
    }

    public static string NameOf(PolicyFleetItem item, ItemKindCatalog? kinds = null) =>
        item.Name ?? (kinds ?? ItemKindCatalog.Default).Of(item).FleetWord!;

    /// <summary>Depends only on the policy's ID and the item's name, because snapshots are retained under it.</summary>
    public static string JobNameOf(Policy policy, PolicyFleetItem item) =>
        PolicyNames.Of(policy.Identity, $"{policy.Identity}/{NameOf(item)}", FleetItemText.Key, NameOf(item), null);

    /// <summary>Reads job keys as the fleet server will.</summary>
    public static JobSpec? ReadSchedule(
        ImmutableSortedDictionary<string, PropertyValue> keys,
        out List<(string Property, string Message)> problems
    ) =>
        JobReading.Read(
            new RoleName("fleet"),
            new()
            {
                Name = new ResourceName("job"),
                Type = JobRoles.ResourceType,
                Properties = keys,
            },
            out problems
        );

    public static ImmutableSortedDictionary<string, PropertyValue> KeysOf(PolicySchedule schedule) =>
        schedule.Rules.SetItem("schedule", PropertyValue.Of(schedule.When));

    /// <summary>The job keys of a copy. Without a schedule, it follows each backup.</summary>
    public static ImmutableSortedDictionary<string, PropertyValue> KeysOf(Policy policy, PolicyCopyTarget copy)
    {
        (string Key, PropertyValue? Value)[] keys =
        [
            ("schedule", copy.Schedule is null ? null : PropertyValue.Of(copy.Schedule)),
            ("window", copy.Window.IsEmpty ? null : PropertyValue.Of(copy.Window)),
            ("bandwidth", copy.Bandwidth is null ? null : PropertyValue.Of(copy.Bandwidth)),
            ("zone", policy.Schedule.Rules.GetValueOrDefault("zone")),
        ];
        return keys.Where(one => one.Value is not null)
            .ToImmutableSortedDictionary(one => one.Key, one => one.Value!, StringComparer.Ordinal);
    }

    /// <summary>Reads when a copy may run. One that follows each backup counts as hourly.</summary>
    public static JobSpec? ReadSchedule(
        Policy policy,
        PolicyCopyTarget copy,
        out List<(string Property, string Message)> problems
    ) => ReadSchedule(KeysOf(policy, copy with { Schedule = copy.Schedule ?? "every 1h" }), out problems);

    private static FleetJob Compile(Policy policy, PolicyFleetItem item, IReadOnlyCollection<PolicyVault> vaults)
    {
        var kind = ItemKindCatalog.Default.Of(item);
        var (paths, file, engine) = kind.FleetSource(item);
        return new(
            JobNameOf(policy, item),
            policy.Name,
            item.Machines,
            item.Label,
            kind.FleetWord!,
            paths,
            item.Exclude,
            KeysOf(policy.Schedule),
            policy.Retention,
            (int?)policy.Rpo?.TotalSeconds,
            policy.Suspended,
            item.Command,
            file,
            engine,
            policy.Verification.CheckWhen,
            // A vault that was unregistered must not stop the backups. The policy's status reports it.
            [
                .. from name in policy.AllVaults
                join vault in vaults on name equals vault.Name
                select new JobVault(vault.Location, vault.PasswordFile),
            ],
            item.AllowEmpty == true,
            CheckRead: policy.Verification.CheckRead,
            MinBytes: ByteSize.TryParse(item.MinSize ?? "", out var minimum) ? minimum : null,
            SqlServer: item.SqlServer,
            CopyRules: policy
                .Copies?.Join(
                    vaults,
                    copy => copy.Vault,
                    vault => vault.Name,
                    (copy, vault) =>
                        new FleetCopyRules(vault.Location, policy.RetentionIn(copy.Vault), KeysOf(policy, copy))
                )
                .ToList()
        );
    }
}
