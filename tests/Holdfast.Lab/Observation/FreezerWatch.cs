using System.Globalization;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;

namespace Holdfast.Lab.Observation;

/// <summary>Interrupts the ownership of a process for as long as the cgroup freezer keeps it from running.</summary>
internal sealed class FreezerWatch(OwnershipLog log) : IFactWatch
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(10);

    private readonly Dictionary<LabHost, List<OwnershipInterval>> _interrupted = [];
    private TimeSpan _lastLook;

    public void Watch(LabHost host) => _interrupted[host] = [];

    public void Forget(LabHost host, PowerOff off) => _interrupted.Remove(host);

    public TimeSpan? Look()
    {
        var now = BootClock.Now;
        if (now >= _lastLook + Interval)
        {
            foreach (var (host, interrupted) in _interrupted)
                Update(host, interrupted);
            _lastLook = now;
        }

        return _lastLook + Interval;
    }

    public void Dispose() { }

    // Rounded against the product: a freeze counts from this look, a thaw from the previous one.
    private void Update(LabHost host, List<OwnershipInterval> interrupted)
    {
        var frozen = FrozenProcesses(host);
        foreach (var thawed in interrupted.FindAll(fact => !frozen.Contains(fact.Name)))
        {
            interrupted.Remove(thawed);
            if (ProcFs.CommandLine(IdOf(thawed)).Length > 0)
                log.Begin(thawed with { From = _lastLook });
        }

        if (frozen.Count == 0)
            return;
        foreach (var fact in log.Snapshot())
        {
            if (fact is not { Kind: OwnershipKind.Process, To: null } || fact.Host != host.Name)
                continue;
            if (frozen.Contains(fact.Name))
                interrupted.Add(fact);
            else if (!IsWrapper(fact))
                continue;
            log.End(host.Name, OwnershipKind.Process, fact.Name, BootClock.Now);
        }
    }

    private static HashSet<string> FrozenProcesses(LabHost host) =>
        [
            .. from path in Directory.Exists(host.ProductGroup) ? Directory.GetDirectories(host.ProductGroup) : []
            where ProcFs.Text($"{path}/cgroup.freeze") == "1\n"
            from id in (ProcFs.Text($"{path}/cgroup.procs") ?? "").Split('\n', StringSplitOptions.RemoveEmptyEntries)
            select id,
        ];

    // The leash's own programs around a unit carry the role's environment, but only wait for its command.
    private static bool IsWrapper(OwnershipInterval fact) =>
        ProcFs.CommandLine(IdOf(fact)).Any(argument => argument.StartsWith("holdfast-unit:", StringComparison.Ordinal));

    private static int IdOf(OwnershipInterval fact) => int.Parse(fact.Name, CultureInfo.InvariantCulture);
}
