using Holdfast.Cluster.Planning;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Formatting;
using Holdfast.DisasterRecovery.Appliances;
using Holdfast.Linux.Qemu;
using Holdfast.Protection.Machines;

namespace Holdfast.DisasterRecovery.Sites;

/// <summary>What responds at a node's address.</summary>
internal enum Presence
{
    Silent,

    /// <summary>A machine has the address, but refuses the node's API port.</summary>
    AddressTaken,
    Answers,
}

/// <summary>A node's newest machine backup.</summary>
/// <param name="Problem">Why it cannot become a bootable disk here.</param>
internal sealed record NodeBackup(RecoverySnapshot Snapshot, MachineDescription Machine, string? Problem = null)
{
    public IReadOnlyList<string> Warnings { get; init; } = [];
}

/// <param name="HasGuest">Whether the appliance has a virtual machine of it from an earlier recovery.</param>
internal sealed record NodeFacts(LayoutNode Node, Presence Presence, NodeBackup? Backup, bool HasGuest = false)
{
    /// <summary>Gets the warnings about its backups that were skipped.</summary>
    public IReadOnlyList<string> SelectionWarnings { get; init; } = [];
}

/// <summary>What the appliance can offer to virtual machines.</summary>
internal sealed record HostFacts(
    Appliance Appliance,
    IReadOnlyList<MachineInterface> Bridges,
    long FreeBytes,
    long FreeMemory
)
{
    public string? PasswordFile { get; init; }

    public IReadOnlyList<string> MissingPrograms { get; init; } = [];

    /// <summary>Gets the URLs of the volumes that it serves in place of lost storage.</summary>
    public IReadOnlyList<string> ServedLuns { get; init; } = [];

    public string? KvmObstacle { get; init; }
}

/// <param name="Configuration">The cluster's records in the manifest.</param>
/// <param name="Nodes">All members and witnesses.</param>
internal sealed record GuestFacts(
    ClusterLayout Cluster,
    ClusterView Configuration,
    IReadOnlyList<NodeFacts> Nodes,
    HostFacts Host,
    GuestOptions Options
)
{
    /// <summary>Gets the nodes that were named, or else the lost ones that can be restored.</summary>
    public IEnumerable<NodeFacts> Chosen =>
        Nodes.Where(one =>
            Options.Nodes?.Contains(one.Node.Name) ?? one is { Presence: not Presence.Answers, Backup: not null }
        );
}

/// <summary>Plans the virtual machines of <c>recover nodes</c> and <c>recover site</c>. Pure.</summary>
internal static class GuestPlanner
{
    private const double BootSeconds = 60;
    private const double RestoredBytesPerSecond = 100e6;

    public static RecoveryPlan Plan(GuestFacts facts, string scenario, string title)
    {
        var chosen = facts.Chosen.ToList();
        List<Guest> guests = [.. chosen.Where(one => one.Backup is not null).Select(one => GuestFor(one, facts))];
        var bytes = guests.Sum(guest => guest.Snapshot.Bytes);
        return new()
        {
            Scenario = scenario,
            Title = title,
            Cluster = facts.Cluster.Name,
            ClusterId = facts.Cluster.Id,
            Snapshots = [.. guests.Select(guest => guest.Snapshot)],
            Overwrites =
            [
                .. guests.Select(guest =>
                    $"Node {guest.Node.Name} is replaced by a virtual machine with the address {guest.Node.Address} and its "
                    + $"files of {Phrases.Instant(guest.Snapshot.Time)}. The original's certificate is revoked."
                ),
            ],
            EstimatedSeconds = BootSeconds + (bytes / RestoredBytesPerSecond),
            Blockers = [.. chosen.SelectMany(one => BlockersOf(one, facts)), .. BlockersOf(facts, guests)],
            Warnings = [.. WarningsOf(facts, chosen), .. chosen.SelectMany(one => WarningsOf(one, facts))],
            Parameters = guests
                .Select(guest => guest.ToParameter())
                .Append(new(Storage.StoragePlanner.PasswordParameter, facts.Host.PasswordFile ?? ""))
                .ToDictionary(),
        };
    }

    private static string? BridgeFor(NodeCard card, GuestFacts facts) =>
        GuestNetwork.BridgeFor(card, facts.Options.Bridges, facts.Host.Bridges);

    private static IEnumerable<NodeCard> RankedCards(NodeFacts lost, GuestFacts facts) =>
        GuestNetwork
            .CardsOf(lost.Backup!.Machine)
            .OrderBy(card => (!card.Carries(lost.Node.Address), BridgeFor(card, facts) is null));

    private static Guest GuestFor(NodeFacts lost, GuestFacts facts)
    {
        var name = Guest.NameOf(facts.Cluster.Id, lost.Node.Name);
        var cards = RankedCards(lost, facts).Take(VmCard.MaxCards);
        return new(
            name,
            Path.Join(facts.Host.Appliance.Guests, name),
            lost.Node,
            lost.Backup!.Snapshot,
            [.. cards.Select(card => $"{new VmCard(card.Mac, BridgeFor(card, facts))}")],
            facts.Options.Hardware
        );
    }

    private static IEnumerable<string> BlockersOf(NodeFacts lost, GuestFacts facts)
    {
        var (name, address) = (lost.Node.Name, lost.Node.Address);
        if (lost.HasGuest)
        {
            var recovery = Guest.RecoveryOf(Guest.NameOf(facts.Cluster.Id, name));
            yield return $"This appliance already has a virtual machine of node {name}. If its role is stopped, "
                + "start it. To go back to a backup, delete it "
                + $"with its changes: holdfast recovery discard {recovery}.";
        }
        else if (lost.Presence != Presence.Silent)
        {
            yield return $"A machine responds at {address}. Power off node {name}: two machines must not have one address.";
        }

        if (lost.Backup is not { } backup)
        {
            yield return $"The vault has no complete machine backup of node {name}. Omit it from --nodes.";
            yield break;
        }

        if (backup.Problem is { } problem)
            yield return $"Node {name}: {problem}";
        var card = GuestNetwork.CardsOf(backup.Machine).Find(card => card.Carries(address));
        if (card is null || backup.Machine.Node?.Address != address)
            yield return $"No network interface had the address {address} in the backup of node {name}. Use 'holdfast recover node'.";
        else if (BridgeFor(card, facts) is null)
            yield return $"No bridge of this machine has an address in the subnet of {address}. Create one, or use --bridges {card.Name}=BRIDGE.";
    }

    private static IEnumerable<string> BlockersOf(GuestFacts facts, List<Guest> guests)
    {
        var host = facts.Host;
        foreach (var bridge in facts.Options.Bridges.Values.Except(host.Bridges.Select(one => one.Name)))
            yield return $"This machine has no bridge {bridge}.";
        var cards = facts.Chosen.SelectMany(one => one.Backup is null ? [] : GuestNetwork.CardsOf(one.Backup.Machine));
        foreach (var card in facts.Options.Bridges.Keys.Except(cards.Select(card => card.Name)))
            yield return $"None of the nodes has a network interface {card}. Correct --bridges.";
        if (!facts.Chosen.Any())
            yield return $"Cluster {facts.Cluster.Name} has no lost node with a machine backup in this vault.";
        if (guests.Sum(guest => guest.Snapshot.Bytes) is var bytes && bytes > host.FreeBytes)
            yield return $"The nodes need {SizeText.Format(bytes)} in {host.Appliance.Directory}, which has {SizeText.Format(host.FreeBytes)} free.";
        if (guests.Sum(guest => guest.Hardware.MemoryBytes) is var memory && memory > host.FreeMemory)
            yield return $"The nodes need {SizeText.Format(memory)} of memory, and {SizeText.Format(host.FreeMemory)} are available. Use --memory or --nodes.";
        if (host.MissingPrograms.Count > 0)
            yield return $"This machine lacks {string.Join(", ", host.MissingPrograms)}. Install qemu-system-x86 and qemu-utils.";
        if (host.PasswordFile is null)
            yield return "The virtual machines need the vault's password in a file. Use --password-file.";
    }

    private static IEnumerable<string> WarningsOf(GuestFacts facts, List<NodeFacts> chosen)
    {
        foreach (var one in facts.Nodes.Except(chosen).Where(one => one.Presence != Presence.Answers))
            yield return $"Node {one.Node.Name} is not restored{(one.Backup is null ? ": the vault has no complete machine backup of it" : "")}.";
        foreach (
            var warning in facts
                .Nodes.Where(one => one.Presence != Presence.Answers)
                .SelectMany(one => one.SelectionWarnings)
        )
            yield return warning;
        if (facts.Host.KvmObstacle is { } obstacle)
            yield return $"The nodes will be emulated, which is slow and needs the timing profile wan, because {obstacle}.";
        foreach (var role in facts.Configuration.Roles.Values.Select(role => role.Value))
        {
            if (role.Replication is not null)
                yield return $"Database {role.Name} continues from its most advanced copy, and loses commits that only the lost nodes had. Check it with 'holdfast database status'.";
            if (role.Sync is not null)
                yield return $"Sync {role.Name} resumes with the restored files, and may copy them over newer ones.";
        }
    }

    private static IEnumerable<string> WarningsOf(NodeFacts lost, GuestFacts facts)
    {
        if (lost.Backup is not { } backup)
            yield break;
        foreach (var warning in MachineChanges.OnSingleDisk(backup.Machine).Concat(backup.Warnings))
            yield return $"Node {lost.Node.Name}: {warning}";
        foreach (var (index, card) in RankedCards(lost, facts).Index())
        {
            if (index >= VmCard.MaxCards)
                yield return $"Node {lost.Node.Name}: interface {card.Name} is omitted, because a virtual machine has at most {VmCard.MaxCards} interfaces.";
            else if (card.Subnets.Count > 0 && !card.Carries(lost.Node.Address) && BridgeFor(card, facts) is null)
                yield return $"Node {lost.Node.Name}: interface {card.Name} ({string.Join(", ", card.Subnets)}) stays unconnected.";
        }

        if (RestoredSettings.Of(facts.Configuration, lost.Node.Name)?.Power is not null)
            yield return $"Node {lost.Node.Name} loses its fence device, which would power off the original instead.";
    }
}
