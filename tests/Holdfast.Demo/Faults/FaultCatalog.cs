using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;

namespace Holdfast.Demo.Faults;

/// <summary>Every fault there is: those that the demo shows by itself, then those that only <c>--faults</c> names.</summary>
internal static partial class FaultCatalog
{
    private static readonly (StoreChoice, string) NeedsVotes = (StoreChoice.Etcd, "a PostgreSQL store has no voters");
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(50);

    /// <summary>Gets what the demo shows when nothing is named.</summary>
    public static IReadOnlyList<Fault> Shown { get; } =
    [
        new Fault
        {
            Name = "power-off",
            Summary = "the active node loses power; unflushed writes are lost",
            Strike = async (_, owner) => (await owner.PowerOffAsync()).LinkDown,
            Mend = (_, owner) => owner.PowerOnAsync(),
        },
        new Fault
        {
            Name = "failback",
            Summary = "the preferred node returns, and the roles fail back",
            OnPreferred = true,
            IsWaitedFor = true,
            Prepare = async (site, owner) =>
            {
                await owner.PowerOffAsync();
                await site.WaitSteadyAsync();
                await site.SetFailbackAsync("at-once");
            },
            Strike = async (_, owner) =>
            {
                var begun = BootClock.Now;
                await owner.PowerOnAsync();
                return begun;
            },
            Await = (site, _) => Waiting.UntilAsync(async () => (await OwnersAsync(site)).All(name => name == site.Lab.Hosts[0].Name), Limit, "the roles do not fail back", Look),
            Mend = (site, _) => site.SetFailbackAsync("never"),
        },
        new Fault
        {
            Name = "planned-move",
            Summary = "both roles are moved to another node, one after the other",
            Strike = async (site, owner) =>
            {
                var target = site.Cluster.Hosts.First(host => host != owner).Name;
                var begun = BootClock.Now;
                // One after the other: each shall be measured by itself.
                foreach (var role in DemoSite.Roles) await site.Cluster.CommandAsync(owner, "role", "move", role, "--to", target, "--wait");
                return begun;
            },
            Await = (site, owner) => Waiting.UntilAsync(async () => !(await OwnersAsync(site)).Contains(owner.Name), Limit, "the roles do not move", Look),
        },
        new Fault
        {
            Name = "service-kill",
            Summary = "the main process of each service is killed",
            Strike = (_, owner) =>
            {
                var begun = BootClock.Now;
                foreach (var process in new[] { MainProcess(owner, "echo", "perl"), MainProcess(owner, "orders", "postgres") })
                {
                    owner.Send(process, Signal.Kill);
                }

                return Task.FromResult(begun);
            },
        },
        new Fault
        {
            Name = "agent-kill",
            LeavesRoles = true,
            Expectation = Expectation.NothingHappens,
            Summary = "the active node's agent is killed; the standby agent takes over",
            Prepare = (_, owner) => Waiting.UntilAsync(() => owner.Find(ProductProcess.StandbyAgent).Count > 0, Limit, "there is no standby agent"),
            Strike = (_, owner) => Task.FromResult(owner.Send(owner.Find(ProductProcess.Agent)[0], Signal.Kill)),

            // Only after the old lease would have run out is it certain that the new agent came in time.
            Await = async (site, owner) =>
            {
                var deadline = BootClock.Now + site.LeaseAndMargin;
                await Waiting.UntilAsync(() => BootClock.Now > deadline, Limit, "lease expiry");
                await Waiting.UntilAsync(async () => (await site.Cluster.TryCommandAsync(owner, "cluster", "status")).ExitCode == 0, Limit, "the agent does not restart", Look);
            },
        },
        new Fault
        {
            Name = "leash-kill",
            Summary = "the active node's leash is killed, and its resources with it",
            Strike = (_, owner) => Task.FromResult(owner.Send(owner.Find(ProductProcess.Leash)[0], Signal.Kill)),
        },
        new Fault
        {
            Name = "cable-pull",
            Summary = "the active node's cable is pulled; it must stop its roles before they fail over",
            Strike = (_, owner) => owner.PullCableAsync(),
            Mend = (_, owner) => owner.PlugCableAsync(),
        },
        new Fault
        {
            Name = "two-nodes-and-witness",
            Summary = "the active one of two members loses power; a witness keeps quorum",
            Only = NeedsVotes,
            Shape = ClusterShape.TwoMembersAndWitness,
            Strike = async (_, owner) => (await owner.PowerOffAsync()).LinkDown,
            Mend = (_, owner) => owner.PowerOnAsync(),
        },
    ];

    /// <summary>Gets all of them.</summary>
    public static IReadOnlyList<Fault> All { get; } = [.. Shown, .. OfNetwork(), .. OfProcesses(), .. OfStore(), .. OfDatabase(), .. OfNodes(), .. OfStalls(), .. OfOperations()];

    /// <summary>Gets the names that <c>--faults stalls</c> stands for.</summary>
    public static IEnumerable<string> StallNames => OfStalls().Concat(OfOperations()).Select(fault => fault.Name);

    /// <summary>Gets all names.</summary>
    public static IReadOnlyList<string> Names { get; } = [.. All.Select(fault => fault.Name).Distinct()];

    /// <summary>Finds what a name stands for with a store; null when it has no meaning there.</summary>
    public static Fault? Find(string name, StoreChoice store) => All.FirstOrDefault(fault => fault.Name == name && (fault.Only is not { } only || only.Store == store));

    /// <summary>Says why a fault has no meaning with a store; null when it has one.</summary>
    public static string? WhyNot(string name, StoreChoice store) => Find(name, store) is null ? All.First(fault => fault.Name == name).Only!.Value.Why : null;

    private static int MainProcess(LabHost host, string role, string program) =>
        host.FindRole(role).First(id => Path.GetFileName(host.CommandLine(id)[0]) == program);

    /// <summary>Where the demo's own roles are online. There may be others: a cluster that is kept has a console.</summary>
    private static async Task<IReadOnlyList<string?>> OwnersAsync(DemoSite site)
    {
        var roles = await site.Cluster.QueryAsync(await site.AnyAsync(), "role", "list");
        return [.. roles.EnumerateArray().Where(role => DemoSite.Roles.Contains(role.GetProperty("name").GetString())).Select(role => role.GetProperty("state").GetString() == "online" ? role.GetProperty("owner").GetString() : null)];
    }
}
