using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Holdfast.Cluster.Migration;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Planning;

/// <summary>
/// What roles want of each other. Affinity has a direction: a role goes where the other one is. Anti-affinity has none: whoever declares it, both
/// are kept apart. Two planners cannot break it between them, because every commit advances one key (leases rule 13).
/// </summary>
internal sealed class Relations
{
    private readonly Dictionary<RoleName, Related> _related = []; // That want something of others, or others of them.
    private readonly Dictionary<RoleName, NodeName> _assigned = [];
    private readonly LeaseJudgement _judgement;
    private readonly LoadMap _loads;

    public Relations(ImmutableArray<RoleState> roles, LeaseJudgement judgement, LoadMap loads)
    {
        (_judgement, _loads) = (judgement, loads);
        var declaring = roles.Where(role => role.DeclaresRelations).ToList();
        _related.EnsureCapacity(2 * declaring.Count);
        foreach (var role in declaring)
        {
            var own = Note(role.Name);
            foreach (var other in role.Spec.Affinity) Note(other.Role).IsFollowed |= other.Required;
            foreach (var other in role.Spec.AntiAffinity)
            {
                if (other.Role == role.Name) continue;
                own.Apart.Add(other);
                Note(other.Role).Apart.Add(other with { Role = role.Name });
            }
        }

        foreach (var role in roles)
        {
            if (_related.TryGetValue(role.Name, out var related)) related.Role = role;
        }
    }

    /// <summary>Counts a role on a node from here on: this plan gives it to it.</summary>
    public void Assigned(RoleName role, NodeName node) => _assigned[role] = node;

    /// <summary>Whether others must follow a role, or it must follow others: then its load is not its own alone.</summary>
    public bool IsTied(RoleSpec role) => _related.GetValueOrDefault(role.Name) is { IsFollowed: true } || role.Affinity.Any(other => other.Required);

    /// <summary>Returns why a node cannot be given a role, as the end of a sentence that starts with the node's name; null when it can.</summary>
    public string? WhyNot(RoleSpec role, NodeName node) => RequiresNothing(role) ? null : WhyApartFrom(role, node);

    /// <summary>Returns how many wishes a node would leave unmet.</summary>
    public int Unmet(RoleSpec role, NodeName node) => WantsNothing(role) ? 0 : UnmetOn(role, node);

    /// <summary>Returns why a role cannot stay where it is, as the end of a sentence; null when it can. Of two that must part, the one of lower priority goes, or else the later name.</summary>
    public string? WhyMisplaced(RoleSpec role, NodeName owner) => RequiresNothing(role) ? null : WhyLeave(role, owner);

    /// <summary>Returns a role that one must go with and that is nowhere; null when there is none.</summary>
    public RoleName? FindNowhere(RoleSpec role) =>
        role.Affinity.FirstOrDefault(other => other.Required && Matters(role, other) && WhereIs(other.Role) is null)?.Role;

    private string? WhyApartFrom(RoleSpec role, NodeName node)
    {
        foreach (var other in role.Affinity.Where(other => other.Required && Matters(role, other)))
        {
            if (WhereIs(other.Role) is not { } where) return $"is not eligible until {other.Role} has an owner (affinity)";
            if (where != node) return $"does not run {other.Role}, which is on {where} (affinity)";
        }

        return ApartFrom(role).FirstOrDefault(other => other.Required && MayRunOn(other.Role, node)) is { } near ? $"runs {near.Role} (anti-affinity)" : null;
    }

    private int UnmetOn(RoleSpec role, NodeName node) =>
        role.Affinity.Count(other => !other.Required && Matters(role, other) && WhereIs(other.Role) is { } where && where != node)
        + ApartFrom(role).Count(other => !other.Required && (MayRunOn(other.Role, node) || WhereIs(other.Role) == node));

    private string? WhyLeave(RoleSpec role, NodeName owner)
    {
        foreach (var other in role.Affinity.Where(other => other.Required && Matters(role, other)))
        {
            if (WhereIs(other.Role) is { } where && where != owner) return $"it has affinity with {other.Role}, which is on {where}";
        }

        return ApartFrom(role).FirstOrDefault(other => other.Required && Yields(role, other.Role) && MayRunOn(other.Role, owner)) is { } near ? $"it has anti-affinity with {near.Role}, which is on the same node" : null;
    }

    private NodeName? WhereIs(RoleName role) => Find(role) is { } found ? _loads.WhereIs(found) : null;

    private bool WantsNothing(RoleSpec role) => role.Affinity.IsEmpty && !_related.ContainsKey(role.Name);

    private bool RequiresNothing(RoleSpec role) => role.Affinity.IsEmpty && !(_related.TryGetValue(role.Name, out var related) && related.Apart.Exists(other => other.Required));

    private Related Note(RoleName role) => CollectionsMarshal.GetValueRefOrAddDefault(_related, role, out _) ??= new();

    private RoleState? Find(RoleName role) => _related.TryGetValue(role, out var related) ? related.Role : null;

    private List<Affinity> ApartFrom(RoleSpec role) => _related.TryGetValue(role.Name, out var related) ? related.Apart : [];

    private bool Matters(RoleSpec role, Affinity other) => other.Role != role.Name && Find(other.Role) is not null; // One that is gone says nothing.

    private bool Yields(RoleSpec role, RoleName other) =>
        Find(other) is not { } found || role.Priority < found.Spec.Priority || (role.Priority == found.Spec.Priority && role.Name.CompareTo(other) > 0);

    /// <summary>Whether something of a role may run on a node: also while it is leaving it, or migrating to it.</summary>
    private bool MayRunOn(RoleName role, NodeName node) =>
        (_assigned.TryGetValue(role, out var given) && given == node)
        || (Find(role) is { IsWantedOnline: true, Placement.Value.Migration: { Stage: not MigrationStage.Failed } migration } moving && migration.Target == node && moving.Placement.Value.Owner != node)
        || (Find(role) is { } found && found.Placement.Value is { IsFree: false } placement && placement.Owner == node && _judgement.FateOfOwner(placement) is null);

    private sealed class Related
    {
        /// <summary>Gets or sets the role; null when it is only named, and gone.</summary>
        public RoleState? Role { get; set; }

        /// <summary>Gets what it is kept apart from, whoever declared that.</summary>
        public List<Affinity> Apart { get; } = [];

        /// <summary>Gets or sets whether another role must be where it is.</summary>
        public bool IsFollowed { get; set; }
    }
}
