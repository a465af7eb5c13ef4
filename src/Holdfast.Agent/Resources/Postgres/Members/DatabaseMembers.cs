using System.Collections.Concurrent;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Replication;

namespace Holdfast.Agent.Resources.Postgres.Members;

/// <summary>Connects the two resources of each replicated database on this node, which start and stop independently.</summary>
internal sealed class DatabaseMembers(MemberServices services) : IDatabaseMembers
{
    private readonly ConcurrentDictionary<RoleName, MemberSlot> _slots = [];

    public IResource CreateResource(ResourceContext context)
    {
        var slot = _slots.GetOrAdd(context.Role.Name.Role, _ => new());
        return context.Role.Name.Node is null
            ? new PrimaryResource(context, slot)
            : new MemberResource(context, slot, services);
    }

    public MemberReport? StateOf(RoleName role) =>
        services.IsSuspended ? null : _slots.GetValueOrDefault(role.Role)?.Keeper?.Report;

    public void SetHealthPortProblem(RoleName role, string? problem) => services.HealthPortProblems[role] = problem;

    /// <summary>A unit's main process has exited; it may be a postmaster.</summary>
    public void OnExit(string unit)
    {
        foreach (var slot in _slots.Values)
        {
            if (slot.Keeper is { } keeper && keeper.Unit == unit)
                keeper.Wake();
        }
    }
}

/// <summary>What runs of one database on this node. Both values end with the lease under which they were created.</summary>
internal sealed class MemberSlot
{
    private volatile MemberKeeper? _keeper;
    private volatile PrimaryTerm? _term;

    public MemberKeeper? Keeper
    {
        get => _keeper is { IsAbandoned: false } keeper ? keeper : null;
        set => _keeper = value;
    }

    public PrimaryTerm? Term
    {
        get => _term is { Context.Abandoned.IsCancellationRequested: false } term ? term : null;
        set => _term = value;
    }
}
