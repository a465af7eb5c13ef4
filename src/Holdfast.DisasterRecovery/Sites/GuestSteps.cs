using Holdfast.Agent.Recovery;
using Holdfast.Blocks.Machines;
using Holdfast.Cluster.Nodes;
using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery.Manifests;
using Holdfast.DisasterRecovery.Storage;

namespace Holdfast.DisasterRecovery.Sites;

/// <summary>The steps by which virtual machines take the places of lost nodes (ADR 92).</summary>
internal sealed class GuestSteps(RecoveryPlan plan, IGuestMachines? machines = null)
{
    private static readonly TimeSpan BootLimit = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan StoreLimit = TimeSpan.FromMinutes(3);

    public List<Guest> Guests { get; } = Guest.ListOf(plan);

    public static string Names(IEnumerable<Guest> guests) => string.Join(", ", guests.Select(guest => guest.Node.Name));

    public static FirstBoot Join(Guest guest, string token) =>
        FirstBoot.Join(guest.Node.Name, guest.Node.Address, guest.Node.Kind == NodeKind.Witness, token);

    public async Task<ClusterManifest> ReadManifestAsync(
        DisasterRecoveryContext context,
        CancellationToken cancellationToken
    ) =>
        (await context.FindManifestAsync(plan.ClusterId, cancellationToken))?.Open(context.RecoveryKeys)
        ?? throw ManifestStore.NotFound(plan.ClusterId);

    public ScenarioStep Boot(
        Guest guest,
        Func<DisasterRecoveryContext, CancellationToken, Task<FirstBoot>> firstBoot,
        IEnumerable<Guest>? alsoAbsent = null
    ) =>
        new(
            $"boot:{guest.Node.Name}",
            $"Restore node {guest.Node.Name} and start it as {guest.Name}",
            (context, stop) =>
                new GuestHost(context, guest, machines).StartAsync(
                    () => firstBoot(context, stop),
                    alsoAbsent ?? [],
                    plan.Parameters[StoragePlanner.PasswordParameter],
                    stop
                )
        );

    public ScenarioStep AwaitStore(Guest seed) =>
        new("store", $"Wait for {seed.Node.Name} to create the cluster store", (context, stop) =>
            AwaitAsync(context, [seed], createsStore: true, stop)
        );

    /// <summary>Evicts the originals, and has their virtual machines join under the same names.</summary>
    public IEnumerable<ScenarioStep> Replace() =>
        [
            new("evict", $"Evict the original {Names(Guests)}, with manual fencing confirmation", (context, stop) =>
                EvictAsync(context, Guests, stop)
            ),
            .. Guests.Select(guest => Boot(guest, (context, stop) => InviteAsync(context, guest, stop))),
            .. CompleteJoin(Guests),
        ];

    public IEnumerable<ScenarioStep> CompleteJoin(IReadOnlyList<Guest> guests)
    {
        if (guests.Count == 0)
            yield break;
        yield return new("join", $"Wait for {Names(guests)} to join", (context, stop) =>
            AwaitAsync(context, guests, createsStore: false, stop)
        );
        yield return new("settings", "Restore the node settings", (context, stop) => SetAsync(context, guests, stop));
    }

    /// <summary>Describes what a cancelled recovery leaves. A node may already hold data, so none is deleted.</summary>
    public async Task<string> CancelAsync(DisasterRecoveryContext context, CancellationToken cancellationToken)
    {
        List<string> states = [];
        foreach (var guest in Guests)
        {
            if (await new GuestHost(context, guest, machines).ExistsAsync(cancellationToken))
                states.Add(
                    $"Node {guest.Node.Name} is kept; delete it with 'holdfast recovery discard {guest.Recovery}'."
                );
            else if (Directory.Exists(guest.Directory))
                states.Add($"Node {guest.Node.Name} has files in {guest.Directory}.");
        }

        return string.Join(' ', states.Append("Nodes that were evicted stay evicted."));
    }

    // An agent knows the manifest's certificate only once it has read the store.
    private static bool IsStarting(HoldfastException error) =>
        error.Kind is ErrorKind.Unavailable or ErrorKind.Forbidden;

    private static bool IsUp(NodeStatus node) => node is { State: "up", Intent: not NodeIntent.Evicted };

    private static async Task EvictAsync(IClusterClient cluster, string name, CancellationToken cancellationToken)
    {
        var node = (await cluster.CallAsync(NodesApi.List, cancellationToken)).FirstOrDefault(one => one.Name == name);
        if (node is not null && IsUp(node))
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recover.node-running",
                $"The cluster reports node {name} as up, although this machine cannot reach it.",
                "Power it off, or repair the network."
            );
        }

        try
        {
            if (node is { Intent: not NodeIntent.Evicted })
                await cluster.CallAsync(NodesApi.Evict.At(name), cancellationToken);
            await cluster.CallAsync(NodesApi.ConfirmDown.At(name), cancellationToken);
        }
        catch (HoldfastException error) when (error.Code == "node.not-found")
        {
            // The node has had no lease in this store, so there is nothing to confirm.
        }
    }

    private async Task EvictAsync(
        DisasterRecoveryContext context,
        IReadOnlyList<Guest> guests,
        CancellationToken cancellationToken
    )
    {
        await GuestHost.RequireAbsentAsync(context, guests, machines, cancellationToken);
        var cluster = await context.ConnectAsync(plan.ClusterId, cancellationToken);
        foreach (var guest in guests)
        {
            // The agent restarts after a store recovery, and a lease outlasts its node.
            await Retry.WhileAsync(
                context,
                StoreLimit,
                error => IsStarting(error) || error.Code is "node.still-up" or "recover.node-running",
                () => EvictAsync(cluster, guest.Node.Name, cancellationToken),
                cancellationToken
            );
        }
    }

    private async Task<FirstBoot> InviteAsync(
        DisasterRecoveryContext context,
        Guest guest,
        CancellationToken cancellationToken
    )
    {
        var cluster = await context.ConnectAsync(plan.ClusterId, cancellationToken);
        var request = new TokenRequest((int)ReplacementToken.Lifetime.TotalSeconds);
        var token = await cluster.CallAsync(ClusterApi.CreateJoinToken, request, cancellationToken);
        return Join(guest, token.Token);
    }

    private async Task AwaitAsync(
        DisasterRecoveryContext context,
        IReadOnlyList<Guest> guests,
        bool createsStore,
        CancellationToken cancellationToken
    )
    {
        var cluster = await context.ConnectAsync(plan.ClusterId, cancellationToken);
        foreach (var guest in guests)
        {
            try
            {
                await Retry.WhileAsync(context, BootLimit, IsStarting, () => RequireUpAsync(guest), cancellationToken);
            }
            catch (HoldfastException error) when (IsStarting(error))
            {
                throw new HoldfastException(
                    error.Kind,
                    "recover.node-not-up",
                    $"Node {guest.Node.Name} did not come up in {BootLimit.TotalMinutes:0} minutes. {error.Message}",
                    $"Look at its screen: holdfast recovery screenshot {guest.Recovery} -o screen.png.",
                    error
                );
            }
        }

        async Task RequireUpAsync(Guest guest)
        {
            var name = guest.Node.Name;
            RoleWatch.RequireNotFailed(
                (await context.LocalAgent!.CallAsync(RoleApi.Get.At(guest.Name), cancellationToken)).Summary
            );

            // Without a store, the node would spend a TLS handshake on each request only to refuse it.
            if (createsStore)
                await new GuestHost(context, guest, machines).AwaitStorePortAsync(cancellationToken);
            if (
                !(await cluster.CallAsync(NodesApi.List, cancellationToken)).Any(node =>
                    node.Name == name && IsUp(node)
                )
            )
                throw new HoldfastException(
                    ErrorKind.Unavailable,
                    "recover.node-not-up",
                    $"The cluster does not report {name} as up."
                );
        }
    }

    private async Task SetAsync(
        DisasterRecoveryContext context,
        IReadOnlyList<Guest> guests,
        CancellationToken cancellationToken
    )
    {
        var cluster = await context.ConnectAsync(plan.ClusterId, cancellationToken);
        var configuration = (await ReadManifestAsync(context, cancellationToken)).ReadConfiguration();
        foreach (var name in guests.Select(guest => guest.Node.Name))
        {
            try
            {
                if (RestoredSettings.Of(configuration, name) is { } settings)
                    await cluster.CallAsync(
                        NodesApi.PutSettings.At(name),
                        RestoredSettings.ForGuest(settings),
                        cancellationToken
                    );
            }
            catch (HoldfastException error) when (error.Kind == ErrorKind.Invalid)
            {
                context.Warn($"Node {name} keeps the default settings. {error.Message}");
            }
        }
    }
}
