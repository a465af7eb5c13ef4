using Holdfast.Contracts.Coverage;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Alerts;
using Holdfast.Simulation.Protection.Oracle;
using Holdfast.Simulation.Protection.Product;
using Holdfast.Simulation.Protection.Worlds;

namespace Holdfast.Simulation.Protection.Checks;

/// <summary>Checks invariants 1 and 7: it compares what the service shows with what a restore would get.</summary>
internal sealed class ViewChecks(World world, Record record, Views views)
{
    private readonly Dictionary<(MemoryVault, string), DateTimeOffset?> _newest = [];

    public void Check()
    {
        foreach (var item in views.Coverage.Report.Items.Where(item => world.SourceIn(item.Name) is not null))
            CheckCoverage(item);
        foreach (var item in views.Items)
            CheckItem(item, record.Policies.Single(policy => policy.Name == item.Policy));
        foreach (var message in views.Closed.Where(message => message.Outcome is null))
            CheckResolved(message);
    }

    /// <summary>Checks, after a quiet period, that everything is protected again and shown so.</summary>
    public void CheckSettled()
    {
        foreach (var policy in record.Policies.Where(policy => !policy.IsSuspended))
        {
            if (views.Statuses.Single(one => one.Policy == policy.Name) is { Status: not PolicyStatus.Active } status)
                throw new ViolationException(
                    Invariant.JobsMatchPolicies,
                    $"Policy {policy.Name} is still {status.Status}: {status.Reason}"
                );
            if (
                views.Items.FirstOrDefault(item =>
                    item.Policy == policy.Name && (HasAlert(item) || !IsMet(item, policy))
                ) is
                { } late
            )
                throw new ViolationException(
                    Invariant.JobsMatchPolicies,
                    $"{late.Key} of {policy.Name} is still not protected: {late.Sentence}"
                );
        }
    }

    private void CheckCoverage(CoverageItem item)
    {
        foreach (var copy in item.Copies)
        {
            var vault = world.Registered.GetValueOrDefault(copy.Vault) ?? world.Locations[copy.Vault];
            if (!copy.Stale && !Restores(vault, item.Name, TimeSpan.FromSeconds(copy.RpoSeconds!.Value)))
                throw Untrue(
                    $"Coverage shows {item.Id} in vault {copy.Vault} as of {Calendar.Describe(copy.Time)}",
                    vault,
                    item.Name
                );
        }
    }

    private void CheckItem(ThingCompliance item, Intent policy)
    {
        foreach (var vault in policy.Vaults.Select(name => world.Registered[name]))
        {
            if (Restores(vault, item.Key, policy.Rpo))
                continue;
            if (item.State == ComplianceState.Met)
                throw Untrue($"Policy {policy.Name} shows the RPO of {item.Key} as met", vault, item.Key);
            var isListed = views.Coverage.Copies[(policy.Name, item.Key, vault.Name)].IsListed;
            var hasRun = record.Find(policy.Id, world.SourceIn(item.Key)!, vault.Name)!.HasRun;
            if (isListed && hasRun && IsFresh(vault) && !policy.IsSuspended && !item.Overdue)
                throw Untrue($"Policy {policy.Name} does not show {item.Key} as overdue", vault, item.Key);
        }

        if (item.Overdue && views.Statuses.Single(status => status.Policy == policy.Name).Status == PolicyStatus.Active)
            throw new ViolationException(
                Invariant.ProtectedRestores,
                $"{item.Key} is overdue, but policy {policy.Name} is active."
            );
        if (item.State == ComplianceState.Broken && !HasAlert(item))
            throw new ViolationException(
                Invariant.ProtectedRestores,
                $"The RPO of {item.Key} is broken, but there is no alert."
            );
        if (item.State == ComplianceState.Met && policy.Vaults.Except(CoveredIn(item)).FirstOrDefault() is { } missing)
            throw new ViolationException(
                Invariant.ProtectedRestores,
                $"The RPO of {item.Key} is met, but coverage has no copy in vault {missing}."
            );
    }

    private void CheckResolved(AlertMessage message)
    {
        var isGood = message.Subject.StartsWith("thing:", StringComparison.Ordinal)
            ? views.Items.FirstOrDefault(item => SubjectOf(item) == message.Subject) is { } item
                && IsMet(item, record.Policies.Single(policy => policy.Name == item.Policy))
            : views.Coverage.Report.Items.Any(one => IsClosed(one, message.Subject));
        if (!isGood)
            throw new ViolationException(
                Invariant.ResolvedIsGood,
                $"The alert on {message.Subject} says resolved: {message.Sentence}"
            );
    }

    // CheckCoverage has compared the copies with the vaults.
    private static bool IsClosed(CoverageItem item, string subject) =>
        subject.StartsWith($"coverage:{item.Id}/", StringComparison.Ordinal)
        && subject[(subject.LastIndexOf('/') + 1)..] switch
        {
            CoverageGap.RpoMissed => item.Copies.Any(copy => !copy.Stale),
            CoverageGap.NoOffNodeCopy => item.Copies.Any(copy => copy.OffNode == true),
            CoverageGap.PointMissing or CoverageGap.LogGap or CoverageGap.DataDropped => item.Gaps.All(gap =>
                !subject.EndsWith(gap.Kind, StringComparison.Ordinal)
            ),
            _ => item.Copies.Count > 0,
        };

    private static string SubjectOf(ThingCompliance item) => $"thing:{item.Key}/{item.Policy}";

    private bool HasAlert(ThingCompliance item) =>
        views.Alerts.Alerts.Values.Any(alert => alert.Holds && alert.Signal.Subject == SubjectOf(item));

    private bool IsMet(ThingCompliance item, Intent policy) =>
        policy.Vaults.All(vault => Restores(world.Registered[vault], item.Key, policy.Rpo));

    private bool IsFresh(MemoryVault vault) => views.Listed.Contains(vault.Location);

    private IEnumerable<string> CoveredIn(ThingCompliance item) =>
        from covered in views.Coverage.Report.Items
        where PathOf(covered.Name) == PathOf(item.Key)
        from copy in covered.Copies
        select copy.Vault;

    private string? PathOf(string item) =>
        world.SourceIn(item) is { Kind: SourceKind.Disks } disks
            ? disks.Paths.First(path => item.Contains(World.DiskId(path), StringComparison.Ordinal))
            : world.SourceIn(item)?.Paths[0];

    private bool Restores(MemoryVault vault, string item, TimeSpan rpo) => world.Now - Newest(vault, item) <= rpo;

    /// <summary>Returns the latest time that a vault restores, with what it has lost unnoticed.</summary>
    private DateTimeOffset? Newest(MemoryVault vault, string item)
    {
        var (source, path) = (world.SourceIn(item)!, PathOf(item)!);
        if (_newest.TryGetValue((vault, path), out var known))
            return known;
        var sound = vault
            .Files.Concat(vault.UnlistedLosses)
            .Where(file => file.Backup.Source == source && file.IsSound && file.Backup.Paths.Contains(path))
            .Select(file => file.Backup)
            .ToLookup(backup => backup.IsLog);
        var times = sound[false].Concat(LogReplay.Reach(sound[false], sound[true])).Select(backup => backup.Time);

        var newest = times.Where(time => time <= world.Now.AddMinutes(5)).Max(time => (DateTimeOffset?)time);
        return _newest[(vault, path)] = vault.AwayUntil > world.Now ? null : newest;
    }

    private ViolationException Untrue(string claim, MemoryVault vault, string item) =>
        new(
            Invariant.ProtectedRestores,
            $"{claim}, but vault {vault.Name} restores "
                + (Newest(vault, item) is { } time ? $"only {Calendar.Describe(time)}." : "nothing.")
        );
}
