using Holdfast.Cluster.Roles;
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
            report("verification.boot", "applies only to images and machines, and the policy has none.");
    }
}
