using System.Collections.Immutable;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Settings;

namespace Holdfast.Cluster.Planning;

/// <summary>A plan while it is being made: lives inside one call of <see cref="Planner.Plan"/>.</summary>
internal sealed class PlanDraft
{
    private const int MostSteps = 100;
    private readonly ImmutableArray<PlanStep>.Builder _steps = ImmutableArray.CreateBuilder<PlanStep>();
    private readonly ImmutableSortedDictionary<RoleName, Because>.Builder _waiting = ImmutableSortedDictionary.CreateBuilder<RoleName, Because>();
    private readonly ImmutableSortedDictionary<RoleName, Because>.Builder _questions = ImmutableSortedDictionary.CreateBuilder<RoleName, Because>();
    private TimeSpan? _lookAgainIn;

    public PlanDraft(ClusterView view, Observations seen, ClusterSettings settings)
    {
        View = view;
        Settings = settings;
        Seen = seen;
        Wall = seen.Wall;
        Judgement = LeaseJudgement.Of(view, seen);
        Declared = [.. view.Roles.Values];
        Roles = RoleState.InOrder(view, Declared);
        Loads = LoadMap.Of(Roles, Judgement);
        Relations = new Relations(Roles, Judgement, Loads);
    }

    public ClusterView View { get; }

    public ClusterSettings Settings { get; }

    public Observations Seen { get; }

    public DateTimeOffset Wall { get; }

    public LeaseJudgement Judgement { get; }

    /// <summary>Gets the roles as they were declared, by name.</summary>
    public ImmutableArray<Versioned<RoleSpec>> Declared { get; }

    /// <summary>Gets the roles in the order in which they are served.</summary>
    public ImmutableArray<RoleState> Roles { get; }

    public LoadMap Loads { get; }

    public Relations Relations { get; }

    public StartTiers Tiers { get; } = new();

    /// <summary>Gets whether any placement changes.</summary>
    public bool ChangesPlacements { get; private set; }

    /// <summary>Gets whether it has as much as can be committed as one: who looks for more now would be judging what has changed by then.</summary>
    public bool IsFull => _steps.Count >= MostSteps;

    public ImmutableArray<Contender> Candidates(RoleState role, ChangeKind? cause = null) => CandidateRanking.Rank(View, role, Judgement, Loads, Relations, Wall, cause);

    public MaintenanceMode? MaintenanceOf(RoleState role) => MaintenanceMode.Of(View, role.Spec, Wall);

    public void Add(PlanStep step)
    {
        if (!View.Unreadable.IsEmpty && View.Unreadable.Values.Any(record => IsAbout(step, record))) return; // It would be refused, and everything else of the plan with it.
        ChangesPlacements |= step is PlanStep.Place or PlanStep.RemoveRole;
        _steps.Add(step);
    }

    public void Place(RoleState role, Placement next, Because because, OwnerFate? lostOwner = null, long? judgedLedger = null)
    {
        if (next is { Phase: PlacementPhase.Assigned, Owner: { } owner }) Relations.Assigned(role.Name, next.Migration?.IsPending() == true ? next.Migration.Target : owner);
        long? replication = role.IsReplicated ? View.Replications.GetValueOrDefault(role.Name).Revision : null;
        Add(new PlanStep.Place(next.Remembering(because, Wall), role.Placement.Revision, lostOwner?.Lease, because) { JudgedReplication = replication, JudgedLedger = judgedLedger });
    }

    /// <summary>Writes a placement again that is missing, if it still is.</summary>
    public void PutBack(RoleState role, Because because)
    {
        ChangesPlacements = true;
        _steps.Add(new PlanStep.Place(role.Placement.Value.Remembering(because, Wall), 0, null, because));
    }

    public void Wait(RoleState role, Because because) => _waiting[role.Name] = because;

    public void Ask(RoleState role, Because because) => _questions[role.Name] = because;

    /// <summary>Notes that time alone changes the answer after <paramref name="time"/>.</summary>
    public void LookAgainIn(TimeSpan time)
    {
        if (_lookAgainIn is null || time < _lookAgainIn) _lookAgainIn = time;
    }

    /// <summary>Whether less than a period has passed since an event; if so, its end is a time to look again. An event in the future was noted by a clock that is ahead.</summary>
    public bool IsWithin(TimeSpan period, DateTimeOffset? since)
    {
        if (since is not { } at || (Wall - at).Duration() >= period) return false;
        LookAgainIn(at + period - Wall);
        return true;
    }

    public Plan ToPlan() => new(_steps.ToImmutable(), AtLeastAMoment(_lookAgainIn), _waiting.ToImmutable())
    {
        Questions = _questions.ToImmutable(),
        IsSettled = _steps.Count == 0 && (_waiting.Count == 0 || Judgement.All.All(node => node.Standing != LeaseStanding.Live || node.IsFresh)), // Who is late may be what a role waits for.
    };

    private static bool IsAbout(PlanStep step, UnreadableRecord record) => step switch
    {
        PlanStep.Place place => record.Role == place.Next.Role || record.Role == place.Next.Role.Role,
        PlanStep.UpdateRole update => record.Role == update.Next.Name,
        PlanStep.UpdateNode update => record.Node == update.Next.Name,
        PlanStep.UpdateSettings => record.IsSettings,
        PlanStep.RemoveRole remove => record.Role?.Role == remove.Role, // An instance of it may be at work.
        _ => false,
    };

    // A clock that is read twice in one tick must not make the planner spin.
    private static TimeSpan? AtLeastAMoment(TimeSpan? time) => time < TimeSpan.FromMilliseconds(1) ? TimeSpan.FromMilliseconds(1) : time;
}
