using Holdfast.Contracts.Databases;
using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Fleet;
using Holdfast.Management.Policies.Kinds;

namespace Holdfast.Management.Policies;

/// <summary>
/// The service can move to a node of an earlier release, which must not find a policy that it refuses.
/// </summary>
internal static class PolicyFormats
{
    /// <summary>Returns the keys of a valid policy that need a record format, each with that format.</summary>
    public static IEnumerable<(string Key, int Format)> FindNewKeys(Policy policy, CompiledPolicy compiled)
    {
        var (kinds, keep) = (ItemKindCatalog.Default, policy.Retention.Keep);
        (string Key, int Format, bool IsUsed)[] keys =
        [
            ("verification.boot", 2, policy.Verification.Boot == true),
            ("allow-empty", 2, policy.Things.Any(item => item.AllowEmpty == true)),
            (BackupSettings.ConsistencyKey, BackupSettings.ConsistencyFormat, policy.Consistency is not null),
            (FleetItemText.Key, FleetServerLink.SinceFormat, policy.Fleet is not null),
            ("verification.read", CheckJob.HealingFormat, PolicyChecks.NeedsHealingFormat(policy)),
            (
                $"rpo: {Durations.Format(policy.Rpo ?? default)}",
                EngineCapabilities.BinaryLogFormat,
                policy.Rpo is { TotalMinutes: < 1 }
            ),
            ("id", PolicyJobKeys.SinceFormat, policy.Id is not null),
            ("copies", PolicyJobKeys.SinceFormat, policy.Copies is not null),
            (
                $"retention.keep.{keep.Keys.FirstOrDefault(rule => rule != "within")}",
                PolicyJobKeys.SinceFormat,
                keep.Count > 1 && compiled.Things.Any(item => item.HasWal)
            ),
        ];
        return
        [
            .. policy.Things.SelectMany(item => kinds.Of(item).FindNewKeys(item)),
            .. policy
                .Things.SelectMany(item => item.Exclusions?.Keys() ?? [])
                .Select(one => (one.Key, BackupExclusions.SinceFormat)),
            .. keys.Where(key => key.IsUsed).Select(key => (key.Key, key.Format)),
            .. (policy.Fleet ?? []).SelectMany(item => kinds.Of(item).FindNewKeys(item)),
        ];
    }
}
