using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Policies;

namespace Holdfast.Management.Coverage;

/// <summary>Finds the RPO that applies to an item in one vault. Pure.</summary>
internal sealed class VaultRpos(CoverageInput input)
{
    private readonly HashSet<(string Vault, string? Host)> _logged =
    [
        .. input.Jobs.Where(job => job.LogOf is not null).Select(job => (job.Vault, job.LogOf)),
    ];

    private readonly ILookup<string, VaultJobFacts> _copyJobs = input
        .Jobs.Where(job => job is { Options: CopyJob, Policy: null })
        .ToLookup(job => job.Vault);

    private readonly ILookup<(string? Policy, string? Item), VaultJobFacts> _policyCopies = input
        .Jobs.Where(job => job is { Options: CopyJob, Policy: not null })
        .ToLookup(job => (job.Policy, job.Thing));

    /// <summary>Gets the copy jobs that users declared.</summary>
    public IEnumerable<VaultJobFacts> DeclaredCopies => _copyJobs.SelectMany(same => same);

    /// <summary>Each vault has its own: an hourly local backup does not make the nightly off-site one late.</summary>
    public TimeSpan? Of(List<Policy> policies, VaultState vault, DateTimeOffset point, List<VaultJobFacts> jobs)
    {
        var location = VaultState.Normalize(vault.Location);
        var stated = policies.Min(policy => policy.Rpo);
        var direct = jobs.FindAll(job => job.Vault == location);
        var copies = policies.SelectMany(policy => policy.Copies ?? []).Where(copy => vault.HasName(copy.Vault));
        var isCopy = direct.Count == 0 && copies.Any();
        if ((isCopy ? copies.Min(copy => copy.Rpo) : stated ?? After(point, direct)) is { } own)
            return own;

        List<VaultJobFacts> copiers =
        [
            .. _copyJobs[location],
            .. PolicyCopiesOf(jobs).Where(job => job.Vault == location),
        ];

        // Without the log, a database's copy is only as recent as its base backups.
        var lacksLog =
            jobs.Exists(job => _logged.Contains((job.Vault, job.Options.SnapshotHost())))
            && copiers.TrueForAll(job => job.LogOf is null);
        var backup = (lacksLog ? null : stated) ?? After(point, jobs) ?? ImpliedRpo.Unscheduled;
        return backup + (After(point + backup, copiers) ?? TimeSpan.Zero);

        // A suspended schedule applies only if no other has taken over.
        TimeSpan? After(DateTimeOffset time, List<VaultJobFacts> all) =>
            ImpliedRpo.After(time, all.Where(job => job.IsEnabled).Select(job => job.Spec), input.Calendars)
            ?? ImpliedRpo.After(time, all.Select(job => job.Spec), input.Calendars);
    }

    public IEnumerable<VaultJobFacts> PolicyCopiesOf(List<VaultJobFacts> backups) =>
        backups.SelectMany(job => _policyCopies[(job.Policy, job.Thing)]);
}
