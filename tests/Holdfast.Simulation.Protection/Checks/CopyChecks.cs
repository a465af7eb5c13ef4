using Holdfast.Model.Presence;
using Holdfast.Simulation.Protection.Oracle;
using Holdfast.Simulation.Protection.Product;
using Holdfast.Simulation.Protection.Worlds;

namespace Holdfast.Simulation.Protection.Checks;

/// <summary>Checks what copies get (invariant 6), and what is reported as missing (invariant 8).</summary>
internal sealed class CopyChecks(World world, Record record)
{
    public void NoteExpiry(Job job, MemoryVault vault, HashSet<string> forgotten)
    {
        // What a database's policy keeps also depends on the other policies.
        if (CustodyOf(job, vault) is not { Source.IsDatabase: false } custody)
            return;
        foreach (var id in forgotten)
            vault.Expired[id] = (custody, custody.Rules);
    }

    public void CheckCopied(Job job, MemoryVault source, MemoryVault target, List<SnapshotFile> copied)
    {
        // After a loss in the first vault, an encryption can make an expired backup the last good one there.
        var custody = CustodyOf(job, target);
        if (custody?.Source.IsEncrypted == true && source.Lost.Count > 0)
            copied = copied.FindAll(file => file.Backup.IsEncrypted);
        if (
            copied.Find(file => target.Expired.GetValueOrDefault(file.Backup.Id) == (custody, custody?.Rules))
                is { } again
            && custody is not null
        )
            throw new ViolationException(
                Invariant.JobsMatchPolicies,
                $"{again.Backup} had expired, and was copied again."
            );
    }

    public void CheckCompleted(Job job, MemoryVault source, MemoryVault target)
    {
        if (CustodyOf(job, target) is not { } custody || CustodyOf(job, source, custody.Source) is not { } first)
            return;
        var newest = source.Files.FindLast(file => file.IsLive && file.Backup.Custody == first)?.Backup;
        if (
            newest is not null
            && !target.Lost.Contains(newest.Id)
            && !target.Files.Exists(file =>
                file.Backup.Id == newest.Id || (file.Backup.Time > newest.Time && record.MayCount(custody, file.Backup))
            )
        )
            throw new ViolationException(Invariant.JobsMatchPolicies, $"{newest} was not copied to {target.Name}.");
    }

    /// <param name="before">Null for the first comparison of a vault.</param>
    public void CheckComparison(MemoryVault vault, ExpectedPoints? before, ExpectedPoints after)
    {
        var known = (before?.Points ?? []).Where(point => point.IsPresent).Select(point => point.Id).ToHashSet();
        if (!vault.HasUncomparedLoss)
        {
            if (after.Points.FirstOrDefault(point => point.IsMissing && known.Contains(point.Id)) is { } alarm)
                throw Violation($"The backup of {Calendar.Describe(alarm.Time)} expired, but is missing", vault);
            if (after.Logs.Any(log => log.Loss is not null && before?.Logs.All(old => old.Loss != log.Loss) != false))
                throw Violation("No log was lost, but some is missing", vault);
            return;
        }

        // Every rule keeps the newest backup.
        foreach (
            var custody in record.Custodies.Where(one =>
                one.Vault == vault.Name && !record.Unconfirmed.Contains(one.Policy.Id)
            )
        )
        {
            var newest = vault
                .Files.Concat(vault.UnlistedLosses)
                .Where(file => record.MayCount(custody, file.Backup))
                .MaxBy(file => file.Backup.Time);
            if (newest is not { IsLive: true, Backup: var backup } || backup.Custody != custody)
                continue;
            var id = backup.Id[..ExpectedPoint.IdLength];
            var isGone = !vault.Files.Exists(file => file.Backup.Id == backup.Id);
            if (isGone && known.Contains(id) && !after.Points.Any(point => point.Id == id && point.IsMissing))
                throw Violation($"{backup} was lost, but is not missing", vault);
        }
    }

    private static ViolationException Violation(string message, MemoryVault vault) =>
        new(Invariant.LossIsReported, $"{message} in vault {vault.Name}.");

    private Custody? CustodyOf(Job job, MemoryVault vault, Source? source = null) =>
        world.Registered[vault.Name] == vault
        && !record.Unconfirmed.Contains(job.Policy!)
        && (source ?? world.SourceIn(job.Item)) is { } item
            ? record.Find(job.Policy, item, vault.Name)
            : null;
}
