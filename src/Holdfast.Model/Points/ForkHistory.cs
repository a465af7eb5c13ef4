namespace Holdfast.Model.Points;

/// <summary>Tells the current branch of each item from those that recoveries have abandoned (ADR 168).</summary>
public sealed class ForkHistory(IEnumerable<Fork> forks)
{
    private readonly ILookup<string, Fork> _byItem = forks.Distinct().ToLookup(fork => fork.Item);

    public static ForkHistory Empty { get; } = new([]);

    /// <param name="host">The name of a job or a database, as its snapshots have it.</param>
    public static string KeyOfHost(string host) => $"host:{host}";

    /// <param name="id"><c>ROLE/RESOURCE</c></param>
    public static string KeyOfVolume(string id) => $"volume:{id}";

    /// <summary>The key of one VM, which goes back without the rest of what its snapshots hold (ADR 170).</summary>
    /// <param name="container">The key of a volume or host whose snapshots hold the VM's files.</param>
    public static string KeyOfVm(string role, string container) => $"vm:{role}@{container}";

    /// <summary>The keys of a snapshot that has data from some volumes.</summary>
    public static IEnumerable<string> KeysOf(string host, IEnumerable<string> volumes) =>
        volumes.Select(KeyOfVolume).Prepend(KeyOfHost(host));

    public ForkHistory With(IEnumerable<Fork> more) => new(_byItem.SelectMany(same => same).Concat(more));

    /// <summary>Returns the keys under which a VM has forks.</summary>
    public IEnumerable<string> KeysOfVm(string role) => Vms().Where(vm => vm.Role == role).Select(vm => vm.Key);

    /// <summary>Returns the VMs that have forks of their own within some items.</summary>
    public IEnumerable<(string Role, string Key)> VmsIn(IEnumerable<string> containers) =>
        Vms().Where(vm => containers.Contains(vm.Container)).Select(vm => (vm.Role, vm.Key));

    /// <summary>Returns the forks of some items, the newest first.</summary>
    public IEnumerable<Fork> Of(IEnumerable<string> items) =>
        _byItem.Count == 0 ? [] : items.Distinct().SelectMany(item => _byItem[item]).OrderByDescending(fork => fork.At);

    /// <summary>Whether the data of a time is no ancestor of the present data.</summary>
    /// <param name="asOf">Another present: recoveries after it do not count.</param>
    public bool Abandons(IEnumerable<string> items, DateTimeOffset time, DateTimeOffset? asOf = null)
    {
        // Walks back along the branch. A fork that lies inside an abandoned span is itself abandoned.
        var reached = asOf ?? DateTimeOffset.MaxValue;
        foreach (var fork in Of(items))
        {
            if (fork.At > reached)
                continue;
            if (time > fork.Point)
                return time <= fork.At;
            reached = fork.Point;
        }

        return false;
    }

    private IEnumerable<(string Role, string Container, string Key)> Vms() =>
        from key in _byItem.Select(same => same.Key)
        where key.StartsWith("vm:", StringComparison.Ordinal)
        let parts = key["vm:".Length..].Split('@', 2)
        select (parts[0], parts[^1], key);
}
