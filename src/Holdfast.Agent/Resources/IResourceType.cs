using Holdfast.Agent.Logs;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Leash.Protocol;
using Microsoft.Extensions.Logging;

namespace Holdfast.Agent.Resources;

/// <summary>A kind of resource: what it may be told, and how it is brought online. Stateless.</summary>
public interface IResourceType
{
    /// <summary>Gets the name used in declarations.</summary>
    string Name { get; }

    /// <summary>Gets the properties it knows; any other is refused with the nearest of these.</summary>
    IReadOnlyList<PropertyRule> Properties { get; }

    /// <summary>Gets the first record format in which every node knows the type.</summary>
    int SinceFormat => Cluster.Upgrades.RecordFormat.First;

    /// <summary>The keys or values of a resource that came after its type, each with the first record format that has it.</summary>
    IEnumerable<(string Key, int Format)> NewerKeysOf(ResourceSpec resource) => [];

    /// <summary>Gets whether a running resource carries out a requested restart itself, so that the role runner leaves it online.</summary>
    bool RestartsItself => false;

    /// <summary>Checks what can be checked without a node. Required and known properties were checked before.</summary>
    IEnumerable<SpecProblem> Validate(RoleSpec role, ResourceSpec resource);

    /// <summary>Checks on this node, before a declaration is accepted, what only a node can know: the account, the interface, the device, an address already in use.</summary>
    Task<IReadOnlyList<SpecProblem>> CheckOnNodeAsync(RoleSpec role, ResourceSpec resource, NodeCheckContext context, CancellationToken cancellationToken);

    /// <summary>Creates the resource for one placement.</summary>
    IResource Create(ResourceContext context);
}

/// <summary>What a check on a node may use.</summary>
/// <param name="Node">This node.</param>
/// <param name="HeldHere">What the leash holds here, so that an address or mount of our own is not taken for a stranger's.</param>
/// <param name="Peers">The other nodes.</param>
/// <param name="Present">The role as the cluster has it now, so that an address that its present owner holds is not taken for a stranger's; null when it is new.</param>
public sealed record NodeCheckContext(NodeName Node, IReadOnlyList<HeldUnit> HeldHere, IPeers Peers, RoleSpec? Present = null)
{
    /// <summary>Gets the mount points of the role's shared volumes that must not be read on this node now.</summary>
    public IReadOnlyList<string> UnavailablePaths { get; init; } = [];
}

/// <summary>Questions to the other nodes that are up; those that do not answer within a short limit are left out, the dead are never waited for.</summary>
public interface IPeers
{
    /// <summary>Asks which other node has a file system with this UUID mounted; null when none says so.</summary>
    Task<(NodeName Node, string Target)?> WhoMountsAsync(string fileSystemUuid, CancellationToken cancellationToken);

    /// <summary>Asks which other members have a working link for an address, given with its prefix length.</summary>
    Task<IReadOnlyList<NodeName>> WhoHasLinkAsync(string address, string? interfaceName, CancellationToken cancellationToken);
}

/// <summary>What a resource of one placement works with.</summary>
public sealed record ResourceContext
{
    /// <summary>Gets the role.</summary>
    public required RoleSpec Role { get; init; }

    /// <summary>Gets the resource.</summary>
    public required ResourceSpec Resource { get; init; }

    /// <summary>Gets this node.</summary>
    public required NodeName Node { get; init; }

    /// <summary>Gets on whose behalf it acts.</summary>
    public required Warrant Warrant { get; init; }

    /// <summary>Gets the leash; every effect goes through it.</summary>
    public required ILeash Leash { get; init; }

    /// <summary>Gets the other nodes.</summary>
    public required IPeers Peers { get; init; }

    /// <summary>Gets where jobs are run; null where there are none, as in a simulation.</summary>
    public IJobDesk? Jobs { get; init; }

    /// <summary>Gets what finds the saved logins of vault servers; null where there are none, as in a simulation.</summary>
    public FindVaultLogins? Logins { get; init; }

    /// <summary>Gets what decrypts the secrets of environment variables; null where there are none, as in a simulation.</summary>
    public OpenSecret? Secrets { get; init; }

    /// <summary>Gets what runs the members of replicated databases; null where there are none, as in a simulation.</summary>
    public IDatabaseMembers? Databases { get; init; }

    /// <summary>Gets whether something on this node must stop before a shared volume's mount or server does.</summary>
    public Func<RoleName, bool> IsVolumeInUse { get; init; } = _ => false;

    /// <summary>Gets where write-backs are recorded; null where there are none, as in a simulation.</summary>
    internal Disks.IWriteBackRecords? WriteBacks { get; init; }

    /// <summary>Gets where devices are claimed; null where there is no store, as in a simulation.</summary>
    internal Disks.DeviceClaims? DeviceClaims { get; init; }

    /// <summary>Gets this node's copies of replicated disks; null where there is no store.</summary>
    internal Drbd.LocalReplicas? Replicas { get; init; }

    /// <summary>Gets what verifies the data; null where there is no store, as in a simulation.</summary>
    internal DataIdentity.DataGuard? DataGuard { get; init; }

    /// <summary>Gets this node's live migrations; null where there are none, as in a simulation.</summary>
    internal VirtualMachines.LiveMigrations? Migrations { get; init; }

    /// <summary>Gets what is cancelled when the lease has expired. The leash has ended the unit then, and no stop follows.</summary>
    public CancellationToken Abandoned { get; init; }

    /// <summary>Gets what shows in the resource's status why its start takes long.</summary>
    public Action<string> ReportWaiting { get; init; } = _ => { };

    /// <summary>Gets what shows one of the <see cref="Impairments"/> in the resource's status; null ends it.</summary>
    public Action<string?> ReportImpairment { get; init; } = _ => { };

    /// <summary>Gets whether the role is in maintenance, during which a check must start nothing.</summary>
    public Func<bool> IsInMaintenance { get; init; } = () => false;

    /// <summary>Gets what records an event about the resource, given its kind and its message.</summary>
    public Action<string, string> Tell { get; init; } = (_, _) => { };

    /// <summary>Gets whether another node has just been seen to take the role offline for this one to take it up.</summary>
    public bool HandedOver { get; init; }

    /// <summary>Gets the folder for logs of role processes.</summary>
    public required string LogDirectory { get; init; }

    /// <summary>Gets where the output of commands is logged; null discards it.</summary>
    internal LogKeeper? Logs { get; init; }

    /// <summary>Gets the folder of this boot, with the agent's socket.</summary>
    public string RunDirectory { get; init; } = "/run/holdfast";

    /// <summary>Gets the time.</summary>
    public required TimeProvider Time { get; init; }

    /// <summary>Gets the logger.</summary>
    public required ILogger Logger { get; init; }

    /// <summary>Gets the unit's name at the leash.</summary>
    public string Unit => $"{Role.Name}/{Resource.Name}";

    /// <summary>Whether what the leash holds was started for this placement, by the declaration that a tag stands for.</summary>
    public bool Started(HeldUnit held, string tag) => held.Tag == tag && held.Epoch == Warrant.Epoch;

    /// <summary>Refuses a start with other data than the recorded data, or with none.</summary>
    internal Task VerifyDataAsync(CancellationToken cancellationToken) =>
        DataGuard?.VerifyAsync(Role.Name, Resource, cancellationToken) ?? Task.CompletedTask;
}

/// <summary>
/// One resource of one placement. The role runner calls one method at a time. It keeps nothing of what it did that another of the
/// same placement would need: after a change in place the runner goes on with a new one.
/// </summary>
public interface IResource
{
    /// <summary>Goes on with what the leash holds of it from an agent before this one, instead of <see cref="OnlineAsync"/>.</summary>
    /// <returns>False when that is not what is declared, or does not work. It is left as it is then: when it may be restarted, and after what, is the role runner's.</returns>
    Task<bool> TryAdoptAsync(HeldUnit held, CancellationToken cancellationToken);

    /// <summary>Makes the effect: the process runs, the address is there, the file system is mounted. Probes are the runner's.</summary>
    /// <exception cref="HoldfastException">It cannot be brought online here; code <c>resource.*</c>.</exception>
    Task OnlineAsync(CancellationToken cancellationToken);

    /// <summary>Waits, once <see cref="OnlineAsync"/> is done, until it does its work by the type's own sign; the runner's probes come after. A main process that ends meanwhile is noticed.</summary>
    Task UntilReadyAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Prepares for the release of its role, while everything that depends on it is still online. A stop must also work without it.</summary>
    Task PrepareReleaseAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Ends the effect; returns when that is verified. Idempotent, also when it was never online.</summary>
    Task OfflineAsync(CancellationToken cancellationToken);

    /// <summary>The type's own check while online (a script's <c>check</c>, an address still there); null when well, else what is wrong.</summary>
    Task<string?> CheckAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Whether a package upgrade has stopped it, which excuses failed probes in its role for a limited time. Unlike the
    /// other methods, it can be called during <see cref="CheckAsync"/>.
    /// </summary>
    Task<bool> IsUpgradingAsync(CancellationToken cancellationToken) => Task.FromResult(false);

    /// <summary>Gets the main process whose end the leash tells of, once online; 0 when there is none.</summary>
    int ProcessId => 0;

    /// <summary>Gets a start timeout that replaces the declared one; it may grow while the resource starts.</summary>
    TimeSpan? StartTimeout => null;

    /// <summary>Gets whether the resource is a disk that, by itself, refuses what anybody but its owner writes.</summary>
    bool IsReserved => false;

    /// <summary>Gets how often <see cref="CheckAsync"/> wants to be called; null for never.</summary>
    TimeSpan? CheckInterval { get; }
}
