using System.Collections.Immutable;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Roles;
using Holdfast.Leash.Protocol;
using Holdfast.Simulation.Clusters;
using Holdfast.Simulation.Engine;
using Holdfast.Simulation.Machines;
using Holdfast.Simulation.Stores;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Simulation.Mistakes;

/// <summary>
/// Faults aimed at the rules of failsafe mode and suspension. Each starts with role r1 on node a, passes when the
/// rule is kept and fails with its mistake.
/// </summary>
internal sealed class FailsafeFaults(SimulationRun simulation, SimulatedCluster cluster, bool made)
{
    /// <summary>The leash unit of the disk in the disk scenarios.</summary>
    public const string Disk = "r1/data";

    private static readonly TimingProfile Profile = TimingProfile.Lan;
    private static readonly TimeSpan LongEnough = TimeSpan.FromSeconds(5);
    private static readonly RoleSpec Role = SimulatedCluster.RoleOf("r1") with { PreferredOwners = [new("a")] };

    private static readonly Dictionary<Mistake, Func<FailsafeFaults, Task>> Scenarios = new()
    {
        [Mistake.UnlistedNodeTakesOver] = faults => faults.NodeJoinsAsync(),
        [Mistake.SilenceIsPromise] = faults => faults.OwnerIsolatedAsync(),
        [Mistake.PromiseNotKept] = faults => faults.OwnerLosesStoreAsync(),
        [Mistake.PromiseFromReply] = faults => faults.AnswersArriveLateAsync(),
        [Mistake.PromiseDespiteTakeover] = faults => faults.TakeoverInFlightAsync(restart: false),
        [Mistake.TakeoverForgotten] = faults => faults.TakeoverInFlightAsync(restart: true),
        [Mistake.PromiseForgotten] = faults => faults.PromiserRestartsAsync(),
        [Mistake.RosterIgnored] = faults => faults.PromiserReplacedAsync(),
        [Mistake.ReplaceWithoutConsent] = faults => faults.OwnerClonedAsync(),
        [Mistake.ResumeWithoutCompare] = faults => faults.OwnerIsolatedAsync(),
        [Mistake.SuspensionUnverified] = faults => faults.FreezeHangsAsync(),
        [Mistake.UnfencedDiskStaysMounted] = faults => faults.UnfencedDiskAsync(),
        [Mistake.FenceChangeIgnored] = faults => faults.FenceChangesAsync(),
        [Mistake.NoGrace] = faults => faults.OwnerReturnsLastAsync(),
    };

    /// <summary>Gets the mistakes that have a scenario here.</summary>
    public static IReadOnlyCollection<Mistake> All => Scenarios.Keys;

    private SimulatedNode A => cluster["a"];

    private SimulatedNode B => cluster["b"];

    private SimulatedNode C => cluster["c"];

    /// <summary>Plays the scenario of a mistake, with or without the mistake.</summary>
    /// <exception cref="SimulationException">An invariant broke.</exception>
    public static void Play(Mistake mistake, long seed, bool made) => SimulationRun.Play(seed, async simulation =>
        {
            var cluster = await StartAsync(simulation, Profile, made ? mistake : Mistake.None);
            await Scenarios[mistake](new(simulation, cluster, made));
        });

    /// <summary>Starts three nodes with failsafe mode and role r1 on node a.</summary>
    public static async Task<SimulatedCluster> StartAsync(
        SimulationRun simulation,
        TimingProfile profile,
        Mistake mistake = Mistake.None
    )
    {
        var machines = new Dictionary<string, TimingProfile>
        {
            ["a"] = profile,
            ["b"] = profile,
            ["c"] = profile,
        };
        var cluster = await new SimulatedCluster(simulation, mistake, machines) { HasFailsafe = true }.StartAsync([
            Role,
        ]);
        await simulation.Until(() => cluster.RunsOn("r1") == "a", LongEnough, "a has the role");
        await simulation.Delay(profile.LeaseDuration * 2);
        return cluster;
    }

    /// <summary>Cuts nodes off from the store and from all other nodes.</summary>
    public static void Isolate(params IEnumerable<SimulatedNode> nodes)
    {
        foreach (var node in nodes)
        {
            node.Store.Cut();
            node.Network.CutOff = Direction.Both;
        }
    }

    /// <summary>Ends <see cref="Isolate"/>.</summary>
    public static void Reconnect(params IEnumerable<SimulatedNode> nodes)
    {
        foreach (var node in nodes)
        {
            node.Store.Heal();
            node.Network.CutOff = Direction.None;
        }
    }

    private static void CountFromLongAgo(SimulatedNode node) =>
        node.Agent!.Keeper.Promises.CountFrom(node.Clock.Now.Plus(-TimeSpan.FromHours(1)));

    private Task UntilTakenOverAsync() =>
        simulation.Until(() => cluster.RunsOn("r1") is "b" or "c", LongEnough * 2, "another node has the role");

    private async Task EnterFailsafeAsync()
    {
        foreach (var node in cluster.Nodes.Values)
            node.Store.Cut();
        await simulation.Delay(LongEnough);
        if (cluster.RunsOn("r1") != "a")
            simulation.Fail("Promises did not keep the role running.");
    }

    /// <summary>Fails if the role runs on a although the store lets another node start it.</summary>
    private void RequireSilentOwner()
    {
        if (A.Kernel.Running.Count > 0)
            simulation.Fail("Role r1 is given away and active on a at the same time.");
    }

    private async Task OwnerIsolatedAsync()
    {
        Isolate(A);
        await UntilTakenOverAsync();
        Reconnect(A);
        await simulation.Until(() => A.Kernel.Present.Count == 0, LongEnough, "the suspended role is killed");
    }

    private Task OwnerLosesStoreAsync()
    {
        A.Store.Cut();
        return UntilTakenOverAsync();
    }

    private Task FreezeHangsAsync()
    {
        A.Leash.CannotFreeze = true;
        return OwnerIsolatedAsync();
    }

    private async Task AnswersArriveLateAsync()
    {
        await EnterFailsafeAsync();
        Reconnect(B, C);
        B.Network.Latency = C.Network.Latency = Profile.LeaseDuration * 0.7;
        await simulation.Delay(LongEnough);
        A.Network.CutOff = Direction.ToStore; // Answers that are on their way still arrive.
        await UntilTakenOverAsync();
    }

    private async Task NodeJoinsAsync()
    {
        await EnterFailsafeAsync();
        await cluster.JoinAsync("d");
        await simulation.Delay(LongEnough);
    }

    private async Task OwnerClonedAsync()
    {
        await EnterFailsafeAsync();
        await cluster.Clone("a").BootAsync();
        await simulation.Delay(LongEnough);
    }

    private async Task TakeoverInFlightAsync(bool restart)
    {
        StoreTransaction? takeover = null;
        B.Store.Directed = C.Store.Directed = transaction =>
        {
            if (transaction.Writes.All(write => write.Key != RegistryKeys.Lease(A.Name)))
                return null;
            takeover ??= transaction;
            return CommitFault.LostRequest;
        };
        Isolate(A);
        await simulation.Until(() => takeover is not null, LongEnough, "a takeover is in flight");
        foreach (var node in restart ? (SimulatedNode[])[B, C] : [])
        {
            node.KillAgent();
            await node.StartAgentAsync();
        }

        await simulation.Delay(Profile.RenewInterval * 2);
        B.Store.Cut();
        C.Store.Cut();
        A.Network.CutOff = Direction.None;
        await simulation.Delay(LongEnough);
        await cluster.Store.CommitAsync(takeover!, CancellationToken.None);
        RequireSilentOwner();
        Reconnect(B, C);
        await UntilTakenOverAsync();
    }

    private async Task PromiserRestartsAsync()
    {
        await B.StartStandbyAsync();
        await EnterFailsafeAsync();
        Reconnect(B, C);
        await simulation.Delay(LongEnough);
        B.KillAgent();
        await B.StartAgentAsync();
        if (made)
            CountFromLongAgo(B);
        await UntilTakenOverAsync();
    }

    private async Task PromiserReplacedAsync()
    {
        // A clone takes the place of b. Then only the clone reaches the store, and the others reach the old b.
        Isolate(B);
        var clone = cluster.Clone("b");
        await clone.BootAsync();
        await simulation.Until(() => clone.Agent!.Keeper.Holds, LongEnough, "the clone has the lease of b");
        await simulation.Delay(Profile.LeaseDuration);
        B.Network.CutOff = Direction.None;
        B.Network.LosesRequests = true; // An answer would tell it that its lease has ended.
        A.Store.Cut();
        C.Store.Cut();
        await simulation.Until(() => clone.Kernel.Running.Count > 0, LongEnough, "the clone has the role");
    }

    private async Task UnfencedDiskAsync()
    {
        await MountAsync();
        await OwnerIsolatedAsync();
    }

    private async Task FenceChangesAsync()
    {
        // The agent's disk resource needs a real device, so the scenario mounts and sets the policy in its place.
        await cluster.DeclareAsync(Role with { NeedsConfirmedEnd = true });
        await simulation.Delay(Profile.LeaseDuration);
        await MountAsync();
        A.Leash.SetSuspension(new(FailsafeRules.SuspensionLimit, [Disk]));
        Isolate(A);
        await simulation.Delay(LongEnough);

        var fence = ImmutableSortedDictionary<string, PropertyValue>.Empty.Add("fence", PropertyValue.Of("lease"));
        var disk = new ResourceSpec
        {
            Name = new("data"),
            Type = "disk",
            Properties = fence,
        };
        await cluster.DeclareAsync(Role with { Resources = Role.Resources.Add(disk), Desired = DesiredState.Offline });
        await simulation.Until(
            () => cluster.PlacementOf("r1").IsFree,
            FailsafeRules.SuspensionLimit,
            "the role is free"
        );
        RequireSilentOwner();
    }

    private Task<int> MountAsync() => A.Leash.MakeAsync(Disk, UnitKind.Mount, A.Kernel.Running.Single().Warrant, "");

    private async Task OwnerReturnsLastAsync()
    {
        var process = A.Kernel.Running.Single();
        Isolate(A, B, C);
        await simulation.Delay(LongEnough);
        Reconnect(B, C);
        await simulation.Until(() => B.Agent!.Keeper.Holds, LongEnough, "b has renewed");
        if (made)
            CountFromLongAgo(B);
        await simulation.Delay(FailsafeRules.Grace);
        Reconnect(A);
        await simulation.Until(() => process.Runs, LongEnough, "the same process resumes");
    }
}
