using Holdfast.Simulation.Protection.Oracle;
using Holdfast.Simulation.Protection.Worlds;

namespace Holdfast.Simulation.Protection.Checks;

/// <summary>Checks invariants 2 to 5 against the record.</summary>
internal sealed class RetentionChecks(World world, Record record)
{
    /// <summary>Checks what a policy's prune job is about to remove.</summary>
    public void CheckPrune(
        string? policy,
        MemoryVault vault,
        HashSet<string> forgotten,
        HashSet<string> purged,
        DateTimeOffset? trashUntil
    )
    {
        if (world.RunsRelease || world.Registered[vault.Name] != vault)
            return;
        foreach (var file in vault.Files.Where(file => !file.IsLive && !file.Backup.IsOfOtherCluster))
        {
            var isDue = file.TrashedUntil?.Date <= world.Now.Date && !world.HasJustReturned;
            if (isDue != purged.Contains(file.Backup.Id))
                throw new ViolationException(
                    Invariant.KeptStays,
                    $"{file.Backup} was {(isDue ? "left in the trash after" : "purged before")} its time."
                );
        }

        if (vault.Files.Find(file => purged.Contains(file.Backup.Id) && file.IsLive) is { } live)
            throw new ViolationException(Invariant.KeptStays, $"{live.Backup} was purged, but is not in the trash.");

        var custodies = CustodiesOf(vault);
        var expired = vault.Files.Select(file => file.Backup).Where(backup => forgotten.Contains(backup.Id));
        foreach (var same in expired.GroupBy(backup => backup.Source))
        {
            var own = custodies.Find(custody => custody.Policy.Id == policy && custody.Source == same.Key);
            if (same.FirstOrDefault(backup => own is null || !MayExpire(own, backup)) is { } foreign)
                throw new ViolationException(
                    Invariant.KeptStays,
                    $"Policy {policy} expired {foreign}, which it neither made nor adopted."
                );

            if ((trashUntil ?? world.Now) < world.Now.AddDays(own!.Policy.UndoDaysIn(vault.Name)))
                throw new ViolationException(Invariant.KeptStays, $"{same.First()} expired without its undo period.");

            var files = vault.Files.FindAll(file => file.IsLive && file.Backup.Source == same.Key);
            var sound = files.FindAll(file => file is { IsSound: true, Backup.IsLog: false });
            if (sound.Count > 0 && sound.TrueForAll(file => forgotten.Contains(file.Backup.Id)))
                throw new ViolationException(
                    Invariant.LastSoundStays,
                    $"{sound[^1].Backup} was the last sound one, and expired."
                );

            foreach (var custody in custodies.Where(custody => custody.Source == same.Key))
            {
                CheckRules(custody, files, forgotten, Invariant.KeptStays);
                CheckRules(custody, sound, forgotten, Invariant.LastSoundStays);
                CheckWindow(custody, files, forgotten);
                CheckPlainStays(custody, files, forgotten);
            }
        }
    }

    /// <summary>Checks the expiry of an unmanaged history.</summary>
    public void CheckExpiry(MemoryVault vault, HashSet<string> forgotten)
    {
        foreach (var custody in CustodiesOf(vault))
        {
            var files = vault.Files.FindAll(file => file.IsLive && file.Backup.Source == custody.Source);
            CheckRules(custody, files, forgotten, Invariant.KeptStays);
        }
    }

    /// <param name="added">What the prune jobs remove after a change, but would have kept without it.</param>
    /// <param name="listed">The restore points that its preview has listed.</param>
    /// <param name="logs">The number of log snapshots that its preview has counted.</param>
    public static void CheckPreview(MemoryVault vault, HashSet<string> added, HashSet<string> listed, int logs)
    {
        var lost = vault
            .Files.Select(file => file.Backup)
            .Where(one => added.Contains(one.Id))
            .ToLookup(one => one.IsLog);
        if (lost[false].FirstOrDefault(backup => !listed.Contains(backup.Id)) is { } uncounted)
            throw new ViolationException(
                Invariant.PreviewCounts,
                $"The change expires {uncounted} in vault {vault.Name} without a preview."
            );
        if (lost[true].Count() > logs)
            throw new ViolationException(
                Invariant.PreviewCounts,
                $"The change expires {lost[true].Count()} logs in vault {vault.Name}, but its preview counted {logs}."
            );
    }

    public void CheckUnmanaged(MemoryVault vault, HashSet<string> listed)
    {
        var custodies = CustodiesOf(vault);
        foreach (var backup in vault.Files.Where(file => file.IsLive).Select(file => file.Backup))
        {
            if (!listed.Contains(backup.Id))
            {
                if (!backup.IsOfOtherCluster && !custodies.Exists(custody => MayExpire(custody, backup)))
                    throw new ViolationException(
                        Invariant.ManagedOrListed,
                        $"No rule applies to {backup} in vault {vault.Name}, but it is not listed."
                    );
            }
            else if (backup.IsOfOtherCluster)
                throw new ViolationException(Invariant.ManagedOrListed, $"{backup} is offered for expiry.");
            else if (custodies.Find(custody => custody.Owns(backup)) is { } owner)
                throw new ViolationException(
                    Invariant.ManagedOrListed,
                    $"{backup} belongs to {owner}, but is listed as unmanaged."
                );
        }
    }

    /// <summary>Checks, after a quiet period, that the rules do expire what they are said to apply to.</summary>
    public void CheckSettled(MemoryVault vault)
    {
        var custodies = CustodiesOf(vault);
        foreach (var custody in custodies.Where(custody => custody.Keep != Keep.All))
        {
            var others = custodies.FindAll(other => other != custody);
            var alone = vault
                .Files.Where(file => file.IsSound && file.Backup.Custody == custody && !file.Backup.IsOfRelease)
                .Select(file => file.Backup)
                .Where(backup => backup.Generation == custody.Source.Generation)
                .Where(backup => !others.Exists(other => record.MayCount(other, backup)))
                .DistinctBy(backup => backup.Time.Date)
                .Count();

            // The rules apply to up to three sets of points. The last prune was up to a week ago.
            if (alone > (3 * custody.Keep.Capacity) + 10)
                throw new ViolationException(
                    Invariant.ManagedOrListed,
                    $"{custody} still has backups of {custody.Source} from {alone} days."
                );
        }
    }

    private List<Custody> CustodiesOf(MemoryVault vault) => record.Custodies.FindAll(one => one.Vault == vault.Name);

    private bool MayExpire(Custody custody, Backup backup) =>
        backup is { IsLog: true, IsOfOtherCluster: false }
            ? custody.Source.IsDatabase
            : record.MayCount(custody, backup);

    // Counting a point that the policy need not count can only make the oracle demand less.
    private void CheckRules(Custody custody, List<SnapshotFile> files, HashSet<string> forgotten, Invariant invariant)
    {
        var counted = files
            .Select(file => file.Backup)
            .Where(backup => record.MayCount(custody, backup))
            .ToLookup(backup => backup.Time > world.Now);
        var kept = counted[false]
            .OrderByDescending(backup => backup.Time)
            .GroupBy(backup => backup.Generation)
            .SelectMany(chain =>
                custody
                    .Keep.Select([.. chain])
                    .Concat(custody.Keep.SelectAcrossGaps([.. chain], custody.Policy.Schedule))
            )
            .Concat(counted[true]);
        if (kept.FirstOrDefault(backup => forgotten.Contains(backup.Id) && custody.Owns(backup)) is { } lost)
            throw new ViolationException(
                invariant,
                $"{lost} expired, although {custody} keeps it (keep {custody.Keep})."
            );
    }

    private void CheckPlainStays(Custody custody, List<SnapshotFile> files, HashSet<string> forgotten)
    {
        var own = files.FindAll(file => file.Backup.Custody == custody);
        var plain = own.FindAll(file => file.IsSound && !file.Backup.IsEncrypted);
        var encrypted = own.FindAll(file => file.Backup.IsEncrypted);
        if (
            !custody.Source.IsAccepted
            && encrypted.Count > 0
            && encrypted.TrueForAll(file => file.Backup.IsSuspect)
            && plain is [.., var last]
            && plain.TrueForAll(file => forgotten.Contains(file.Backup.Id))
            && !files.Exists(file =>
                file.IsSound
                && !file.Backup.IsEncrypted
                && !forgotten.Contains(file.Backup.Id)
                && record.MayCount(custody, file.Backup)
            )
        )
            throw new ViolationException(Invariant.LastSoundStays, $"{last.Backup} was the last before an encryption.");
    }

    private void CheckWindow(Custody custody, List<SnapshotFile> files, HashSet<string> forgotten)
    {
        if (!custody.HasLog)
            return;
        var start = custody.Keep == Keep.All ? DateTimeOffset.MinValue : world.Now.AddDays(-custody.Keep.WithinDays);
        var before = files.Where(file => file.IsSound).Select(file => file.Backup).ToLookup(backup => backup.IsLog);
        var after = LogReplay
            .Reach(before[false].Where(Stays), before[true].Where(Stays))
            .Select(log => log.Id)
            .ToHashSet();
        var promised = LogReplay.Reach(before[false].Where(custody.Owns), before[true]).Where(log => log.Time > start);
        if (promised.FirstOrDefault(log => !after.Contains(log.Id)) is { } lost)
            throw new ViolationException(
                Invariant.KeptStays,
                $"{lost} cannot be reached any more, although {custody} keeps {custody.Keep}."
            );

        bool Stays(Backup backup) => !forgotten.Contains(backup.Id);
    }
}
