using System.Text.Json;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;

namespace Holdfast.DisasterRecovery.Volumes;

/// <summary>Joins the plans of a role's disks, and decides on safety copies and on starting the role. Pure.</summary>
internal static class RolePlanner
{
    /// <summary>The parameter with the <see cref="RoleRecovery"/>. Plans for record format 2 have only one order.</summary>
    public const string RecoveryKey = "recovery";

    /// <summary>The parameter that says why the role stays stopped, as a clause.</summary>
    public const string StaysStoppedKey = "stays-stopped";

    /// <summary>The parameter that is present if the user accepted disks of mixed times.</summary>
    public const string MixedTimesKey = "mixed-times";

    private const double ReadBytesPerSecond = 100e6;
    private const string Upgrade = "finish the upgrade with 'holdfast cluster upgrade --finish'";

    public static RoleRecovery? RecoveryOf(RecoveryPlan plan) =>
        plan.Parameters.TryGetValue(RecoveryKey, out var json)
            ? JsonSerializer.Deserialize(json, ApiJson.Default.RoleRecovery)
            : null;

    public static RecoveryPlan Plan(RoleFacts facts)
    {
        var parts = facts.Disks.Select(VolumePlanner.Plan).ToList();
        var names = string.Join(", ", facts.Disks.Select(disk => disk.Volume.Id));
        var plan = parts[0] with
        {
            Title = $"Recover {(parts.Count == 1 ? "volume" : "volumes")} {names}",
            Snapshots = [.. parts.SelectMany(part => part.Snapshots)],
            Blockers = [.. parts.SelectMany(part => part.Blockers).Concat(Blockers(facts)).Distinct()],
            Warnings = [.. parts.SelectMany(part => part.Warnings).Distinct()],
            Overwrites = [],
            EstimatedSeconds = 0,
            Parameters = new Dictionary<string, string>(),
        };
        if (plan.Blockers.Count == 0)
            plan = plan with { Blockers = [.. SafetyBlockers(facts)] };
        if (plan.Blockers.Count > 0)
            return plan;

        List<WriteBackDisk> disks =
        [
            .. facts.Disks.Zip(parts, (disk, part) =>
                new WriteBackDisk(VolumePlanner.OrderOf(part))
                {
                    WantsSafetyCopy = WhyNoSafetyCopy(facts, disk) is null,
                    IsVerified = ReadsSameVault(facts, disk),
                }
            ),
        ];
        var read = plan.Snapshots.Sum(one => one.Bytes) + SavedBytes(disks);
        return plan with
        {
            Overwrites = [.. parts.SelectMany(part => part.Overwrites)],
            Warnings = [.. plan.Warnings, .. TimeWarnings(facts), .. SafetyWarnings(facts, disks)],
            EstimatedSeconds = Math.Ceiling(parts.Sum(part => part.EstimatedSeconds) + (read / ReadBytesPerSecond)),
            Parameters = parts[0].Parameters.Concat(Parameters(facts, disks)).ToDictionary(),
        };
    }

    private static bool HasNewFormat(RoleFacts facts) => facts.First.Cluster.RecordFormat >= RoleRecovery.SinceFormat;

    private static bool ReadsSameVault(RoleFacts facts, VolumeFacts disk) => disk.NodeVault!.Location == facts.Vault;

    private static long SavedBytes(List<WriteBackDisk> disks) =>
        disks.Where(disk => disk.WantsSafetyCopy).Sum(disk => disk.Order.DeviceBytes);

    private static IEnumerable<KeyValuePair<string, string>> Parameters(RoleFacts facts, List<WriteBackDisk> disks)
    {
        var stops = WhyStaysStopped(facts);
        if (stops is not null)
            yield return new(StaysStoppedKey, stops);
        if (facts is { HasMixedTimes: true, First.Options.AllowMixedTimes: true })
            yield return new(MixedTimesKey, "true");
        if (!HasNewFormat(facts))
            yield break;
        var recovery = new RoleRecovery(disks, facts.First.Volume.Recoveries, LeaveStopped: stops is not null);
        yield return new(RecoveryKey, JsonSerializer.Serialize(recovery, ApiJson.Default.RoleRecovery));
    }

    private static string? WhyStaysStopped(RoleFacts facts) =>
        facts.Disks.FirstOrDefault(disk => disk.RestoresUnusableDisk) is { } unusable
            ? $"the safety copy of {unusable.Volume.Id} holds no file system that the role could mount"
        : facts.HasMixedTimes && !facts.First.Options.AllowMixedTimes ? "its disks are of different times"
        : null;

    private static IEnumerable<string> Blockers(RoleFacts facts)
    {
        var role = facts.First.Role;
        var byDisk = $"holdfast recover volume {facts.First.Volume.Id}";
        if (
            facts.LacksCommonRun
            && !facts.First.Options.AllowMixedTimes
            && facts.Disks.All(disk => disk.Snapshot is not null)
        )
            yield return $"No snapshot holds all disks of role {role.Name}. To take each disk's newest, add --allow-mixed-times. "
                + $"To leave the role stopped, name one snapshot for each disk with --snapshot ID,ID, or recover one disk: {byDisk}";
        if (facts.Disks.Count > 1 && !HasNewFormat(facts))
            yield return $"Writing several disks together needs record format {RoleRecovery.SinceFormat}. Either {Upgrade}, "
                + $"or recover each disk from the same snapshot and then start the role: {byDisk} --snapshot ID";
        foreach (
            var same in facts.Disks.Where(disk => disk.Content?.IsImage == true).GroupBy(disk => disk.Snapshot!.ShortId)
        )
        {
            if (same.Count() > 1)
                yield return $"Snapshot {same.Key} is the image of one disk. Name one snapshot for each disk with --snapshot ID,ID.";
        }

        if (role.WriteBack is not { } held)
            yield break;
        foreach (var half in held.AllDisks().Where(disk => disk.IsHalfWritten()))
        {
            if (facts.Untouched.Any(volume => volume.Resource == half.Order.Disk))
                yield return $"Disk {role.Name}/{half.Order.Disk} is half-written. Recover it first, or all disks: holdfast recover volume {role.Name}";
        }

        if (!HasNewFormat(facts) && held.RestartRole && WhyStaysStopped(facts) is { } why)
            yield return $"An unfinished recovery would start role {role.Name}, although {why}. End it with 'holdfast recover release {role.Name}', or add --allow-mixed-times.";
    }

    private static IEnumerable<string> TimeWarnings(RoleFacts facts)
    {
        var role = facts.First.Role.Name;
        if (facts.Untouched.Count > 0)
            yield return $"Role {role} also has {string.Join(", ", facts.Untouched.Select(volume => $"{volume.Id} ({volume.Path})"))}, "
                + $"which this plan does not write. To recover all disks from one run: holdfast recover volume {role}";
        if (WhyStaysStopped(facts) is { } why)
            yield return $"Role {role} stays stopped afterwards, because {why}."
                + (
                    facts.Disks.Any(disk => disk.RestoresUnusableDisk)
                        ? ""
                        : " To start it anyway, add --allow-mixed-times."
                );
        else if (facts.HasMixedTimes)
            yield return $"The disks of role {role} will be of different times. That corrupts a database whose data and log are on different disks.";
    }

    private static string? WhyNoSafetyCopy(RoleFacts facts, VolumeFacts disk) =>
        disk.Options.NoSafetyCopy ? "--no-safety-copy is given"
        : !HasNewFormat(facts) ? $"that needs record format {RoleRecovery.SinceFormat}; to get one, {Upgrade}"
        : disk.Held is { IsChanged: true } ? "the unfinished recovery has already written to it"
        : disk.Targets.All(target => target.Disk.ReadError is not null)
            ? $"the disk is unreadable: {disk.Targets[0].Disk.ReadError}"
        : ReadsSameVault(facts, disk) ? facts.Space.Refusal
        : null;

    // A blank disk has nothing to lose, and neither has one that the unfinished recovery has saved or written.
    private static IEnumerable<string> SafetyBlockers(RoleFacts facts) =>
        from disk in facts.Disks
        where !disk.Options.NoSafetyCopy && disk.Held is null or { IsChanged: false, SafetyCopy: null }
        where !disk.Targets.All(target => target.Disk is { IsBlank: true, Content: null })
        let why = WhyNoSafetyCopy(facts, disk)
        where why is not null
        select SafetyCopyStep.BlockerOf(disk.Volume.Id, why);

    private static IEnumerable<string> SafetyWarnings(RoleFacts facts, List<WriteBackDisk> disks)
    {
        foreach (var disk in facts.Disks)
        {
            if (disk.Held?.SafetyCopy is { } copy)
                yield return $"The unfinished recovery saved {disk.Volume.Id} as safety copy {copy.Snapshot[..8]}, which is kept.";
            else if (WhyNoSafetyCopy(facts, disk) is { } why)
                yield return $"The recovery of {disk.Volume.Id} cannot be undone. No safety copy is saved, because {why}.";
        }

        if (facts.Space.FreeBytes is { } free && free < SavedBytes(disks) && ReadsSameVault(facts, facts.First))
            yield return $"The vault has {SizeText.Format(free)} free, and the safety copy may need up to {SizeText.Format(SavedBytes(disks))}. "
                + "If it does not fit, the recovery stops before it erases anything.";
    }
}
