using Holdfast.Cluster.Migration;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Policies.Kinds;

namespace Holdfast.Management.Policies;

/// <summary>The keys of boot verification. They are the same in a policy file and in its verification jobs.</summary>
internal static class PolicyBoot
{
    private static readonly (string Key, string Field, Func<PolicyVerification, string?> Text)[] All =
    [
        ("boot", "verification.boot", verification => verification.Boot == true ? "on" : null),
        ("boot-expect", "verification.bootExpect", verification => verification.BootExpect),
        ("boot-timeout", "verification.bootTimeout", verification => verification.BootTimeout),
        ("boot-memory", "verification.bootMemory", verification => verification.BootMemory),
        ("boot-firmware", "verification.bootFirmware", verification => verification.BootFirmware),
        ("boot-disk-bus", "verification.bootDiskBus", verification => verification.BootDiskBus),
    ];

    /// <summary>Returns the keys that are set.</summary>
    public static IEnumerable<(string Key, string Text)> Keys(PolicyVerification verification) =>
        from entry in All
        let text = entry.Text(verification)
        where text is not null
        select (entry.Key, text!);

    /// <summary>Returns the path in a file for a field of the API; null for other fields.</summary>
    public static string? YamlKeyOf(string field) =>
        All.Where(entry => entry.Field == field).Select(entry => $"verification.{entry.Key}").FirstOrDefault();

    public static void Validate(Policy policy, IEnumerable<ItemKind> kinds, Action<string, string> report)
    {
        var keys = Keys(policy.Verification).ToDictionary(entry => entry.Key, entry => PropertyValue.Of(entry.Text));
        var reader = new JobOptionsReader(policy.Name, keys);
        var settings = BootSettings.Read(reader);
        foreach (var (key, message) in reader.Errors)
            report(All.First(entry => entry.Key == key).Field, message);
        if (settings is null)
            return;
        if (policy.Verification.ProofWhen is null)
            report("verification.proofWhen", "is required when boot verification is on.");
        if (!kinds.Any(kind => kind.CanBoot))
            report(
                "verification.boot",
                "applies only to images and machines, and the policy has none. Boot VM roles with 'holdfast vm verify'."
            );
    }

    /// <summary>Returns a warning for each VM role that the policy backs up and does not boot.</summary>
    public static IEnumerable<PolicyProblem> FindUnbootedVms(
        Policy policy,
        IReadOnlyCollection<ProtectedThing> items,
        IEnumerable<RoleSpec> roles
    ) =>
        from role in policy.Verification.Boot == true ? roles : []
        from guest in role.Resources
        where guest.Type == VirtualMachineRoles.ResourceType
        let disks = guest.Phrases("disks").Select(Path.GetFullPath).ToList()
        where !items.Any(item => item.Class.CanBoot && item.Paths.Contains(disks[0]))
        from holder in items.Where(item => disks.Exists(disk => MayHold(item, disk))).Take(1)
        select new PolicyProblem(
            "verification.boot",
            $"does not boot VM {role.Name}, because a test restore of {holder.Key} treats its disks as files. "
                + $"Boot it with 'holdfast vm verify SNAPSHOT:{role.Name}'."
        );

    // A node's root file system is above every path, but holds no shared storage.
    private static bool MayHold(ProtectedThing item, string disk) =>
        item.Paths.Any(path => disk == path || disk.StartsWith($"{path}/", StringComparison.Ordinal));
}
