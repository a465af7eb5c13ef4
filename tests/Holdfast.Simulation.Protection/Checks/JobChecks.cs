using Holdfast.Contracts.Jobs;
using Holdfast.Simulation.Protection.Oracle;
using Holdfast.Simulation.Protection.Product;
using Holdfast.Simulation.Protection.Worlds;

namespace Holdfast.Simulation.Protection.Checks;

/// <summary>Checks invariant 6, and that no job changes to another vault without consent.</summary>
internal sealed class JobChecks(World world, Record record)
{
    private readonly Dictionary<string, string> _vaultIds = [];

    public void CheckOpened(Job job, MemoryVault vault)
    {
        if (_vaultIds.GetValueOrDefault(job.Name, vault.Id) != vault.Id && !world.AcceptedVaults.Contains(vault.Id))
            throw Violation($"Job {job.Name} uses another vault at {vault.Location}, which nobody has accepted.");
        _vaultIds[job.Name] = vault.Id;
        if (record.Unconfirmed.Contains(job.Policy!))
            _vaultIds.Remove(job.Name);
    }

    /// <summary>A directory on a node with another name may be another vault.</summary>
    public void ForgetVaults() => _vaultIds.Clear();

    public void ForgetDeleted(IReadOnlyList<Job> jobs)
    {
        foreach (var name in _vaultIds.Keys.Except(jobs.Where(IsConfirmed).Select(job => job.Name)).ToList())
            _vaultIds.Remove(name);
    }

    public void CheckJobs(IReadOnlyList<Job> jobs)
    {
        foreach (var job in jobs.Where(IsConfirmed))
        {
            var vault = world.Registered[world.Locations[job.Location].Name];
            if ((job.Location, job.Options.Vault.PasswordFile) != (vault.Location, vault.PasswordFile))
                throw Violation(
                    $"Job {job.Name} has not followed vault {vault.Name} to {vault.Location} and {vault.PasswordFile}."
                );
            if (world.SourceIn(job.Item) is { } source && record.Find(job.Policy, source, vault.Name) is null)
                throw Violation($"No policy wants job {job.Name}.");
        }

        foreach (var custody in record.Custodies.Where(custody => !record.Unconfirmed.Contains(custody.Policy.Id)))
            CheckJobsOf(custody, JobsOf(custody, jobs));
    }

    public List<Job> JobsOf(Custody custody, IEnumerable<Job> jobs) =>
        [
            .. from job in jobs
            where job.Policy == custody.Policy.Id && world.SourceIn(job.Item) == custody.Source
            where world.Locations[job.Location].Name == custody.Vault
            select job,
        ];

    private static ViolationException Violation(string message) => new(Invariant.JobsMatchPolicies, message);

    private bool IsConfirmed(Job job) => !record.Unconfirmed.Contains(job.Policy!);

    private static void CheckJobsOf(Custody custody, List<Job> jobs)
    {
        var rules = jobs.Select(job => job.Options).OfType<PruneJob>().SelectMany(prune => prune.Keep);
        var isMatch =
            jobs.FindAll(job => job.IsBackup || job.IsCopy) is [var writer]
            && (custody.IsCopy ? writer.IsCopy : writer.Options.DataPaths().SequenceEqual(custody.Source.Paths))
            && jobs.Count(job => job.IsLog || job.Options is CopyJob { LogJob: not null }) == (custody.HasLog ? 1 : 0)
            && jobs.TrueForAll(job => job.IsEnabled != custody.Policy.IsSuspended)
            && rules.ToHashSet().SetEquals(custody.Policy.KeepIn(custody.Vault).Write());
        if (!isMatch)
            throw Violation($"The jobs of {custody.Source} do not match {custody}.");
    }
}
