namespace Holdfast.Simulation.Protection.Oracle;

/// <summary>What the administrator has asked for. Nothing in this folder uses the product's code.</summary>
internal sealed class Record
{
    private readonly HashSet<(string Policy, string Backup)> _everAdopted = [];
    private readonly List<(Custody Custody, Backup Newest)> _adoptions = [];

    public List<Intent> Policies { get; } = [];

    public List<Custody> Custodies { get; } = [];

    /// <summary>Gets the IDs of the policies whose jobs may differ from them until someone confirms.</summary>
    public HashSet<string> Unconfirmed { get; } = [];

    public void Apply(Intent policy)
    {
        Policies.RemoveAll(other => other.Id == policy.Id);
        Policies.Add(policy);
        var wanted = policy.Sources.SelectMany(_ => policy.AllVaults, (source, vault) => (source, vault)).ToList();
        Custodies.RemoveAll(one =>
            one.Policy.Id == policy.Id
            && (!wanted.Contains((one.Source, one.Vault)) || one.IsCopy != (policy.Copy?.Vault == one.Vault))
        );
        foreach (var (source, vault) in wanted)
        {
            if (Find(policy.Id, source, vault) is not { } custody)
                Custodies.Add(custody = new(policy, source, vault));
            custody.Policy = policy;
            custody.IsPaused &= policy.KeepIn(vault) != Keep.All;
        }

        Confirm(policy);
    }

    public void Confirm(Intent policy)
    {
        Unconfirmed.Remove(policy.Id);
        foreach (var custody in Of(policy))
            custody.EditedKeep = null;
    }

    public void Rename(Intent policy, string name)
    {
        var renamed = Policies[Policies.IndexOf(policy)] = policy with { Name = name };
        foreach (var custody in Of(policy))
            custody.Policy = renamed;
    }

    public void Delete(Intent policy)
    {
        Policies.Remove(policy);
        Custodies.RemoveAll(custody => custody.Policy.Id == policy.Id);
        Unconfirmed.Remove(policy.Id);
        _adoptions.RemoveAll(adoption => adoption.Custody.Policy.Id == policy.Id);
        _everAdopted.RemoveWhere(adoption => adoption.Policy == policy.Id);
    }

    /// <summary>Notes that an item gets new jobs, which need not continue its history.</summary>
    public void Restart(Predicate<Custody> isAffected)
    {
        foreach (var (index, custody) in Custodies.Index().Where(one => isAffected(one.Item)).ToList())
            Custodies[index] = new(custody.Policy, custody.Source, custody.Vault);
    }

    /// <param name="backups">One history, the oldest first.</param>
    public void Adopt(Custody custody, List<Backup> backups)
    {
        custody.Adopted.UnionWith(backups.Select(backup => backup.Id));
        _everAdopted.UnionWith(backups.Select(backup => (custody.Policy.Id, backup.Id)));
        _adoptions.Add((custody, backups[^1]));
    }

    /// <summary>A history is adopted up to a time, with the older backups that a copy brings later.</summary>
    public void NoteCopy(Backup backup, string vault) =>
        _everAdopted.UnionWith(
            from one in _adoptions
            where one.Custody.Vault == vault && one.Newest.Policy == backup.Policy
            where backup.Time <= one.Newest.Time && backup.Paths.SequenceEqual(one.Newest.Paths)
            select (one.Custody.Policy.Id, backup.Id)
        );

    /// <summary>Whether a policy may apply its rules to a backup: it made or adopted it, now or earlier.</summary>
    public bool MayCount(Custody custody, Backup backup) =>
        backup.Source == custody.Source
        && backup is { IsLog: false, IsOfOtherCluster: false }
        && (
            backup.IsShared
            || backup.Policy == custody.Policy.Id
            || _everAdopted.Contains((custody.Policy.Id, backup.Id))
        );

    public IEnumerable<Custody> Of(Intent policy) => Custodies.Where(custody => custody.Policy.Id == policy.Id);

    public Custody? Find(string? policy, Source source, string vault) =>
        Custodies.Find(one => one.Policy.Id == policy && one.Source == source && one.Vault == vault);
}
