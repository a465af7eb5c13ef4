using Holdfast.Agent.Helpers;
using Holdfast.Agent.Local;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Resources;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Agent.Resources.Services;
using Holdfast.Cluster;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Helpers.Rehearsals;
using Holdfast.Contracts.Nodes;
using Holdfast.Leash.Protocol;

namespace Holdfast.Agent.Rehearsals;

/// <summary>
/// Rehearses a role on this node: one unit of the leash with a network, a process table and a file system of its own, all of which end with it,
/// also when the agent does not live to end it. What the role's programs write goes to memory; what they listen on nobody else can reach.
/// </summary>
internal sealed class RehearsalStage(LocalNode local, ClusterOperations operations, PeerClient? peerClient, ILeash leash, AgentOptions options, OpenSecret secrets)
{
    /// <summary>What the units are called.</summary>
    public const string UnitPrefix = "@rehearsal-";

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(25); // Within what the command line waits for an answer.

    // In order: a file system in memory for everything that is written; the machine's files beneath it, as they are, whatever is mounted among them;
    // then none of the machine's sockets and temporary files, but the folders that services keep theirs in. Mounts and network are the unit's own, so nothing of it is left behind.
    private const string Stage = """
        t=$1; door=$2; n=0; shift 2
        mount -t tmpfs -o mode=0755 rehearsal "$t"
        mkdir "$t/up" "$t/work" "$t/root"
        mount -t overlay rehearsal -o "lowerdir=/,upperdir=$t/up,workdir=$t/work" "$t/root"
        findmnt -rno TARGET | while read -r m; do
          case $m in / | "$t" | "$t"/* | /run | /run/* | /tmp | /tmp/* | /proc | /proc/* | /sys | /sys/* | /dev | /dev/*) continue ;; esac
          [ -e "$t/root$m" ] || continue
          n=$((n + 1)); mkdir "$t/up$n" "$t/work$n"
          [ -d "$m" ] && mount -t overlay rehearsal -o "lowerdir=$m,upperdir=$t/up$n,workdir=$t/work$n" "$t/root$m" 2>/dev/null && continue
          mount --bind "$m" "$t/root$m" && mount -o remount,bind,ro "$t/root$m" || exit 1
        done
        for d in proc sys dev; do mount --rbind "/$d" "$t/root/$d"; done
        [ -L /dev/shm ] || [ ! -d /dev/shm ] || mount -t tmpfs -o mode=1777 rehearsal "$t/root/dev/shm"
        mount -t tmpfs -o mode=0755 rehearsal "$t/root/run"
        mount -t tmpfs -o mode=1777 rehearsal "$t/root/tmp"
        (cd /run && find . -xdev -path ./holdfast -prune -o -type d -print0 | tar --null --no-recursion -T - -cf - | tar -C "$t/root/run" -xpf -)
        mkdir "$t/root/run/rehearsal-door"
        mount --bind "$door" "$t/root/run/rehearsal-door"
        ip link set lo up
        exec chroot "$t/root" "$@"
        """;

    /// <summary>How long the owner's writers may be made to wait at most: a rehearsal does not last longer.</summary>
    public static readonly TimeSpan LongestFreeze = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan KeepEvery = TimeSpan.FromSeconds(FreezeRequest.KeptForSeconds) / 5;

    private readonly SemaphoreSlim _one = new(1, 1);

    /// <summary>Ends what an agent before this one left.</summary>
    public static async Task ClearAsync(ILeash leash, IEnumerable<HeldUnit> held, CancellationToken cancellationToken)
    {
        foreach (var unit in held.Where(unit => unit.Unit.StartsWith(UnitPrefix, StringComparison.Ordinal))) await leash.StopAsync(unit.Unit, 9, TimeSpan.Zero, cancellationToken);
    }

    /// <summary>Rehearses a role here.</summary>
    /// <param name="name">The role.</param>
    /// <param name="freeze">How long the owner may hold the disks still for it; null leaves them out while it has them.</param>
    /// <param name="cancellationToken">Ends it.</param>
    /// <exception cref="HoldfastException">Codes <c>role.not-found</c>, <c>rehearsal.*</c>.</exception>
    public async Task<RehearsalAnswer> RunAsync(RoleName name, TimeSpan? freeze, CancellationToken cancellationToken)
    {
        if (options.Development) throw new HoldfastException(ErrorKind.Conflict, "rehearsal.needs-root", "A rehearsal needs root to create network and mount namespaces.", "Rehearse on a real node.");
        var (view, _) = operations.Situation();
        if (!view.Roles.TryGetValue(name, out var role)) throw new HoldfastException(ErrorKind.NotFound, "role.not-found", $"There is no role {name}.", "See 'holdfast role list'.");
        if (role.Value is not { Volume: null, SharedVolumes.IsEmpty: true })
            throw new HoldfastException(ErrorKind.Conflict, "rehearsal.shared-volume", $"Role {name} cannot be rehearsed, because a shared volume cannot be isolated from the roles that use it.", $"Test it with 'holdfast role move {name}'.");
        var placement = view.Placements.TryGetValue(name, out var placed) ? placed.Value : Placement.Unplaced(name);
        if (!placement.IsFree && placement.Owner == local.Name)
            throw new HoldfastException(ErrorKind.Conflict, "rehearsal.owner", $"{local.Name} already owns {name}. A rehearsal runs on a standby node.", $"Choose another node with --on. 'holdfast role standby {name}' lists them.");
        if (!await _one.WaitAsync(0, cancellationToken)) throw new HoldfastException(ErrorKind.Conflict, "rehearsal.busy", $"A rehearsal is already running on {local.Name}.", "Retry later.");
        try
        {
            // Without a disk, or without an owner, nobody has to wait.
            var owner = freeze is null || placement.IsFree || role.Value.Resources.All(resource => resource.Type != "disk") ? null : operations.FindNode(placement.Owner!.Value).Value;
            var (outcome, frozen) = await PlayAsync(role.Value, placement, owner, freeze ?? default, cancellationToken);
            return Answer(view, role.Value, placement, outcome, frozen);
        }
        finally
        {
            _one.Release();
        }
    }

    private RehearsalAnswer Answer(ClusterView view, RoleSpec role, Placement placement, RehearsalOutcome outcome, PeerThawAnswer? frozen)
    {
        var whole = outcome.Resources.All(resource => resource.Outcome == "online");
        // As if it had been measured in a takeover, which is what the forecast is told from.
        var measured = new TakeoverMeasure(local.Name, ChangeKind.NodeLost, TimeSpan.FromMilliseconds(outcome.StartMs), null);
        var status = new RoleStatus { Role = role.Name, Node = local.Name, Epoch = placement.Epoch, State = OnlineState.Online, Reason = "", Takeovers = [measured] };
        var forecast = TakeoverForecast.OfLoss(view with { Statuses = view.Statuses.SetItem(role.Name, new(status, 0)) }, role.Name, local.Name);
        return new RehearsalAnswer(
            role.Name.Value, local.Name.Value, outcome.Resources.All(resource => resource.Outcome != "failed"), whole, outcome.StartMs,
            whole && !placement.IsFree ? forecast.Expected?.TotalMilliseconds : null, outcome.Resources, frozen?.TookMs);
    }

    private async Task<(RehearsalOutcome Outcome, PeerThawAnswer? Frozen)> PlayAsync(RoleSpec role, Placement placement, NodeRecord? owner, TimeSpan freeze, CancellationToken cancellationToken)
    {
        var unit = UnitPrefix + role.Name;
        var stage = Path.Combine(options.RunDirectory, "rehearsal");
        var door = Path.Combine(options.RunDirectory, "rehearsal-door");
        if (Directory.Exists(door)) Directory.Delete(door, recursive: true);
        Directory.CreateDirectory(stage);
        Directory.CreateDirectory(door);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var disturbed = EndWhenPlacedAsync(role.Name, unit, placement, over.Token);
        var held = owner is null ? Task.FromResult((Frozen: false, Problem: (HoldfastException?)null)) : HoldDisksAsync(role.Name, unit, placement, owner, freeze, new RehearsalDoor(door, TimeProvider.System), over.Token);
        PeerThawAnswer? thawed = null;
        HelperOutcome<RehearsalOutcome> outcome;
        bool frozen;
        HoldfastException? problem;
        try
        {
            var resources = await Task.WhenAll(role.Resources.Select(resource => SecretReferences.ResolveAsync(resource, secrets, cancellationToken)));
            var script = new RehearsalScript(role with { Resources = [.. resources] }, local.Name.Value,
                await DisksAsync(role, placement, owner is not null, cancellationToken), owner is not null)
            {
                ConfigTests = await ConfigTestsAsync(role, cancellationToken),
            };
            outcome = await new HelperClient(door) { DirectoryInHelper = RehearsalDoor.Inside }.CallAsync(RehearsalHelpers.Rehearse, script, arguments => leash.RunAsync(
                new RunRequest
                {
                    Unit = unit, Warrant = new Warrant(null, 0, default), Timeout = Limit,
                    Command = ["unshare", "--net", "--ipc", "--mount", "--propagation", "private", "--", "sh", "-euc", Stage, "rehearsal", stage, door, Environment.ProcessPath!, .. arguments],
                },
                cancellationToken).AsEffectOf("rehearsal-failed", $"{role.Name} could not be rehearsed"));
        }
        finally
        {
            await over.CancelAsync();
            await disturbed;
            (frozen, problem) = await held;
            if (owner is not null) thawed = await ThawAsync(owner, role.Name);
            await leash.StopAsync(unit, 9, TimeSpan.Zero, CancellationToken.None);
        }

        if (problem is not null) throw problem;
        // Asked after the last probe had passed: so nothing was written while anything of the copy was read.
        if (frozen && thawed is { Held: false }) throw Void(role.Name, thawed.Reason);
        if (outcome.Result is { } rehearsed) return (rehearsed, thawed);

        var result = outcome.Process;
        throw new HoldfastException(ErrorKind.Conflict, "rehearsal.failed", $"The rehearsal of {role.Name} {(result.TimedOut ? $"did not end within {Limit.TotalSeconds:0} s" : outcome.Error is null ? $"ended with {result.ExitCode}" : "failed")}: {outcome.Error?.Message ?? ResourceFailure.LastLine(result.Output)}", "Check that unshare, findmnt, ip and setpriv are installed and that the role is not starting.");
    }

    private static HoldfastException Void(RoleName role, string reason) => new(
        ErrorKind.Conflict, "rehearsal.void", $"The rehearsal of {role} is invalid: the disks were frozen only until {reason}, so it may have read inconsistent data. {role} itself is not affected.",
        $"Retry. If the rehearsal needs more time, raise --freeze (at most {Durations.Format(LongestFreeze)}).");

    /// <summary>Has the owner hold the disks still as soon as the rehearsal is ready for them, until it is over. Returns whether it did so, and else why not.</summary>
    private async Task<(bool Frozen, HoldfastException? Problem)> HoldDisksAsync(RoleName role, string unit, Placement placement, NodeRecord owner, TimeSpan limit, RehearsalDoor door, CancellationToken over)
    {
        var frozen = false;
        try
        {
            await door.WaitAsync(over);
            var peers = peerClient ?? throw new HoldfastException(ErrorKind.Conflict, "rehearsal.no-freeze", "This node has no peers.");
            await peers.FreezeAsync(owner, role, new PeerFreezeRequest(placement.Epoch.ToString(), limit.TotalMilliseconds), over);
            frozen = true;
            door.Open();
            while (true)
            {
                await Task.Delay(KeepEvery, TimeProvider.System, over);
                await peers.KeepFrozenAsync(owner, role, over);
            }
        }
        catch (OperationCanceledException) when (over.IsCancellationRequested)
        {
            return (frozen, null);
        }
        catch (Exception failed) when (failed is HoldfastException or OperationCanceledException)
        {
            // What goes on would read a disk that is being written.
            await leash.StopAsync(unit, 9, TimeSpan.Zero, CancellationToken.None);
            return (frozen, frozen ? null : failed as HoldfastException ?? new HoldfastException(ErrorKind.Unavailable, "rehearsal.no-freeze", $"{owner.Name} did not freeze the disks of {role} in time.", "Check that node's log and retry."));
        }
    }

    /// <summary>An owner that does not answer thaws by itself; what was rehearsed is then of no worth.</summary>
    private async Task<PeerThawAnswer> ThawAsync(NodeRecord owner, RoleName role)
    {
        try
        {
            using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(FreezeRequest.KeptForSeconds), TimeProvider.System);
            return await peerClient!.ThawAsync(owner, role, limit.Token);
        }
        catch (Exception failed) when (failed is HoldfastException or OperationCanceledException)
        {
            return new PeerThawAnswer(false, 0, $"{owner.Name} stopped responding");
        }
    }

    /// <summary>A disk is copied only while nobody owns the role or its owner holds it still: of one that is being written there is no copy that is of one moment.</summary>
    private static async Task<IReadOnlyDictionary<string, string?>> DisksAsync(RoleSpec role, Placement placement, bool frozen, CancellationToken cancellationToken)
    {
        Dictionary<string, string?> disks = [];
        foreach (var disk in role.Resources.Where(resource => resource.Type == "disk"))
            disks[disk.Name.Value] = (placement.IsFree || frozen) && !BlockDevices.IsImage(disk.RequiredText("device")) ? await BlockDevices.FindAsync(disk.RequiredText("device"), cancellationToken) : null;
        return disks;
    }

    private static async Task<Dictionary<string, string[]>> ConfigTestsAsync(RoleSpec role, CancellationToken stop)
    {
        Dictionary<string, string[]> tests = [];
        foreach (var service in role.Resources.Where(resource => resource.Type == ServiceResourceType.TypeName))
        {
            var unit = await new Systemd(TimeProvider.System).TryShowAsync(ServiceResourceType.UnitOf(service)!, stop);
            tests[service.Name.Value] = service.List(ServiceResourceType.ConfigTestKey) is [_, ..] declared
                ? [.. declared]
                : KnownService.Find(unit?.Id ?? "")?.Test ?? [];
        }

        return tests;
    }

    /// <summary>A role that is given away meanwhile comes first: the copy of its disk is let go at once.</summary>
    private async Task EndWhenPlacedAsync(RoleName role, string unit, Placement before, CancellationToken over)
    {
        try
        {
            while (true)
            {
                var state = local.Feed.Current;
                if (state is not null && state.View.Placements.TryGetValue(role, out var now) && !now.Value.IsFree && (now.Value.Epoch != before.Epoch || before.IsFree))
                {
                    await leash.StopAsync(unit, 9, TimeSpan.Zero, CancellationToken.None);
                    return;
                }

                await local.Feed.WaitForChangeAsync(state, over);
            }
        }
        catch (OperationCanceledException) when (over.IsCancellationRequested)
        {
        }
    }
}
