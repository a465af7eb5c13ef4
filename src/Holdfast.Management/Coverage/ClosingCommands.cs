using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Coverage;

namespace Holdfast.Management.Coverage;

/// <summary>Chooses the shell command that closes a gap. Pure.</summary>
internal sealed class ClosingCommands(
    IReadOnlyList<(VaultState Vault, StoragePlace Place, bool IsUsable)> vaults,
    bool isPrivileged
)
{
    /// <param name="data">Where the item is stored.</param>
    /// <param name="jobs">The jobs whose next snapshot would be usable.</param>
    public Remedy For(string gap, DataItem item, IReadOnlyList<StoragePlace> data, IReadOnlyList<VaultJobFacts> jobs)
    {
        var accept = $"holdfast coverage accept {Quote(item.Id)} --reason 'A machine backup needs root'";
        return item.Kind == ItemKinds.Machine && !isPrivileged
            ? new(accept, NeedsRoot: true)
            : BackUp(gap, item, data, jobs);
    }

    /// <param name="jobs">The vault's check jobs, which also heal it if they can.</param>
    public static Remedy Check(VaultState vault, IEnumerable<VaultJobFacts> jobs) =>
        jobs.Where(job => job.IsEnabled).MaxBy(job => job.FailedCheck is not null) is { } check
            ? Run(check)
            : new($"holdfast vault check --vault {Quote(vault.Name)}");

    public static Remedy Verify(string vault, TestRestore failed) =>
        failed.Job is { } job ? Run(job)
        : !failed.IsManual ? new($"holdfast vault check --read-data --vault {Quote(vault)}")
        : failed.Content.Facts.DatabaseBackup is not null
            ? new($"holdfast database verify {Quote(failed.Content.Host)} --vault {Quote(vault)}")
        : new($"holdfast vm verify latest --host {Quote(failed.Content.Host)} --vault {Quote(vault)}");

    public static Remedy AcceptChange(VaultState vault, string snapshot) =>
        vault.RegisteredName is { } name
            ? new($"holdfast vault accept-change {name} {snapshot[..Math.Min(8, snapshot.Length)]}")
            {
                Suspect = new(name, snapshot),
            }
            : new($"holdfast vault set NAME location={Quote(vault.Name)} passwordFile=FILE && holdfast coverage");

    public static Remedy SaveLog(VaultJobFacts job) => Run(job) with { IsLogJob = true };

    public static Remedy AcceptLoss(VaultState vault) =>
        new($"holdfast vault accept-loss {Quote(vault.Name)}") { MissingIn = vault.Name };

    private Remedy BackUp(
        string gap,
        DataItem item,
        IReadOnlyList<StoragePlace> data,
        IReadOnlyList<VaultJobFacts> jobs
    )
    {
        var needsOffNode = gap == CoverageGap.NoOffNodeCopy;
        var candidates = (
            from known in vaults
            let isOffNode = known.Place.IsOffNode(item.Nodes, data) == true
            where known.IsUsable && (isOffNode || !needsOffNode)
            orderby isOffNode descending
            select known
        ).ToList();
        var enabled = jobs.Where(job => job.IsEnabled).ToList();

        foreach (var (vault, _, _) in candidates)
        {
            if (enabled.Find(job => job.Vault == VaultState.Normalize(vault.Location)) is { } job)
                return Run(job);
        }

        foreach (var (vault, place, _) in candidates)
        {
            if (vault.RegisteredName is { } name && (place.AccessNode is null || item.Nodes.Contains(place.AccessNode)))
                return new(Protect(item, name), Vault: name);
        }

        // Its vault cannot be listed, or has never been used. The run then succeeds or tells why not.
        if (!needsOffNode && enabled is [var first, ..])
            return Run(first);

        var free = Enumerable
            .Range(1, vaults.Count + 1)
            .Select(number => number == 1 ? "backup" : $"backup-{number}")
            .First(name => vaults.All(known => known.Vault.RegisteredName != name));
        return new($"holdfast vault create {free} location=LOCATION && {Protect(item, free)}");
    }

    public static Remedy Run(VaultJobFacts job) =>
        new(
            (job.Info?.Status == JobStatus.Paused ? $"holdfast job resume {job.Name} && " : "")
                + $"holdfast job run {job.Name} --wait --timeout 24h",
            Job: job.Name
        );

    private static string Protect(DataItem item, string vault) =>
        $"holdfast coverage protect {Quote(item.Id)} --vault {vault}";

    private static string Quote(string word) =>
        word.All(letter => char.IsAsciiLetterOrDigit(letter) || "/._:@-".Contains(letter, StringComparison.Ordinal))
            ? word
            : $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    /// <summary>A command, with the job or vault that the console needs to do the same.</summary>
    internal sealed record Remedy(string Command, string? Job = null, string? Vault = null, bool NeedsRoot = false)
    {
        public SuspectSnapshot? Suspect { get; init; }

        public string? MissingIn { get; init; }

        public bool IsLogJob { get; init; }
    }
}
