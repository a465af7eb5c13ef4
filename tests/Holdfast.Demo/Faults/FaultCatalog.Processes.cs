using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;

namespace Holdfast.Demo.Faults;

internal static partial class FaultCatalog
{
    private const int LeasesPaused = 5;
    private const int AgentLeasesPaused = 3; // After some more it is taken for hung.
    private static readonly TimeSpan Jumped = TimeSpan.FromSeconds(15);

    private static IEnumerable<Fault> OfProcesses() =>
    [
        new Fault
        {
            Name = "agent-pause",
            Summary = "the active node's agent is paused (SIGSTOP) for three lease durations",
            Strike = (_, owner) => Task.FromResult(owner.Send(owner.Find(ProductProcess.Agent)[0], Signal.Stop)),
            Hold = (site, _) => PassAsync(site.LeaseAndMargin * AgentLeasesPaused),
            Lift = (_, owner) => ContinueAsync(owner, ProductProcess.Agent),
        },
        new Fault
        {
            Name = "agent-hang",
            Summary = "the active node's agent hangs (SIGSTOP) until its leash replaces it",
            Strike = (_, owner) => Task.FromResult(owner.Send(owner.Find(ProductProcess.Agent)[0], Signal.Stop)),
        },
        new Fault
        {
            Name = "leash-pause",
            Summary = "the active node's leash is paused (SIGSTOP) for five lease durations; the agent kills the roles",
            Strike = (_, owner) => Task.FromResult(owner.Send(owner.Find(ProductProcess.Leash)[0], Signal.Stop)),
            Hold = (site, _) => PassAsync(site.LeaseAndMargin * LeasesPaused),
            Lift = (_, owner) => ContinueAsync(owner, ProductProcess.Leash),
        },
        ClockJump("clock-forward", "+6h", "six hours forward"),
        ClockJump("clock-back", "-6h", "six hours back"),
    ];

    private static Fault ClockJump(string name, string offset, string words) => new()
    {
        Name = name,
        Summary = $"the wall clock of the active node jumps {words} for 15 s (libfaketime; etcd and the monotonic clocks are not affected)",
        Shape = ClusterShape.OwnWallClocks,
        LeavesRoles = true,
        Expectation = Expectation.NothingHappens,
        Strike = async (_, owner) =>
        {
            await owner.SetWallClockAsync(offset);
            return BootClock.Now;
        },
        Hold = async (site, owner) =>
        {
            await PassAsync(Jumped);
            await RequireWallClockAsync(site, owner, offset);
        },
        Lift = (_, owner) => owner.SetWallClockAsync("+0"),
        // What returns is a jump as well.
        Await = (_, _) => PassAsync(Jumped),
    };

    /// <summary>A jump that nobody saw would prove nothing: the product itself must tell another time.</summary>
    private static async Task RequireWallClockAsync(DemoSite site, LabHost host, string offset)
    {
        var token = await site.Cluster.QueryAsync(host, "cluster", "token", "--lifetime", "1h");
        var seen = token.GetProperty("expires").GetDateTimeOffset() - TimeSpan.FromHours(1) - TimeProvider.System.GetUtcNow();
        if (Math.Abs(seen.TotalHours) < 5) throw new InvalidOperationException($"the wall clock of {host.Name} did not jump by {offset}: its agent's clock is {seen.TotalSeconds:0} s off");
    }

    private static Task ContinueAsync(LabHost host, ProductProcess process)
    {
        foreach (var stopped in host.Find(process)) host.TrySend(stopped, Signal.Continue);
        return Task.CompletedTask;
    }
}
