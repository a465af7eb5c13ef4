using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Planning.Rules;

/// <summary>
/// While a role is in maintenance nothing is begun for it. What was under way when it began is finished: a role that had left its owner would
/// otherwise be nowhere for as long as the maintenance lasts.
/// </summary>
internal static class MaintenanceRule
{
    // After a longer outage an administrator may have started the service elsewhere by hand.
    private static readonly TimeSpan RestartWindow = TimeSpan.FromMinutes(1);

    /// <summary>Whether the role is left alone now.</summary>
    public static bool TryApply(PlanDraft draft, RoleState role)
    {
        if (draft.MaintenanceOf(role) is not { } mode) return false;

        draft.LookAgainIn(mode.Maintenance.Until - draft.Wall);
        if (IsBetweenOwners(role)) return false;
        if (!TryRestart(draft, role) && WhatIsAmiss(draft, role) is { } amiss)
            draft.Wait(role, Because.Of("maintenance", $"{role.Name} {mode.Phrase}: {amiss}, but automatic recovery is disabled. To end maintenance: {mode.HowToEnd(role.Spec)}"));
        return true;
    }

    /// <summary>Ends what is over and reminds of what is not: the record is changed by whoever is first, and that one tells of it.</summary>
    public static void Keep(PlanDraft draft)
    {
        if (draft.Settings.Maintenance is { } all && Next(draft, "The cluster", all) is { } change)
            draft.Add(new PlanStep.UpdateSettings(draft.Settings with { Maintenance = change.Next }, draft.View.SettingsRevision, change.Because));
        foreach (var role in draft.Declared.TakeWhile(_ => !draft.IsFull))
        {
            if (role.Value is { Deleting: false, Maintenance: { } own } && Next(draft, $"Role {role.Value.Name}", own) is { } step)
                draft.Add(new PlanStep.UpdateRole(role.Value with { Maintenance = step.Next }, role.Revision, step.Because));
        }
    }

    private static (Maintenance? Next, Because Because)? Next(PlanDraft draft, string what, Maintenance maintenance)
    {
        var now = draft.Wall;
        if (!maintenance.IsInEffect(now)) return (null, Because.Of("maintenance-ended", $"{what} is out of maintenance, which ended as scheduled at {MaintenanceMode.Instant(maintenance.Until)}."));

        var due = maintenance.RemindersDue(now);
        draft.LookAgainIn((due < Maintenance.MostReminders ? maintenance.ReminderAt(due + 1) : maintenance.Until) - now);
        if (due <= maintenance.Reminders) return null;

        return (maintenance with { Reminders = due }, Because.Of("maintenance-reminder",
            $"{what} is in maintenance from {MaintenanceMode.Instant(maintenance.Since)} until {MaintenanceMode.Instant(maintenance.Until)}{(maintenance.Reason is { } reason ? $" ({reason})" : "")}: automatic recovery is disabled."));
    }

    /// <summary>Restarts on the same owner what a stall has just ended. Only that owner knows of the interruption.</summary>
    private static bool TryRestart(PlanDraft draft, RoleState role)
    {
        if (role is not { IsWantedOnline: true, Placement.Value: { Phase: PlacementPhase.Assigned, Owner: { } owner } placement }
            || draft.Judgement.FateOfOwner(placement) is not { EndIsKnown: true } fate
            || draft.Judgement[owner] is not { Standing: LeaseStanding.Live, Lease.Value: var lease }
            || draft.Relations.WhyNot(role.Spec, owner) is not null
            || !draft.Seen.Interruptions.Any(IsRecent)) return false;

        var because = Because.Of("maintenance-restart", $"{owner} restarts {role.Name}, which was online until the lease of {owner} expired during maintenance.", fate.Evidence);
        draft.Place(role, placement.AssignedTo(lease, draft.Settings.Generation, ChangeKind.NodeLost), because, fate);
        draft.Loads.Put(role, owner);
        return true;

        bool IsRecent(Interruption ended) =>
            ended.Role == role.Name && ended.Epoch == role.Placement.Value.Epoch && draft.Seen.Now.ObservedSince(ended.At) < RestartWindow;
    }

    private static bool IsBetweenOwners(RoleState role) => role is { IsWantedOnline: true, Placement.Value: { Phase: PlacementPhase.Released, Owner: not null, Kind: not (ChangeKind.FirstStart or ChangeKind.Stop or ChangeKind.NodeLost) } };

    private static string? WhatIsAmiss(PlanDraft draft, RoleState role) => role.Placement.Value switch
    {
        { IsFree: true } => role.IsWantedOnline ? "it has no owner" : null,
        var placement when draft.Judgement.FateOfOwner(placement) is { } fate => $"its owner {placement.Owner} was lost ({fate.Evidence})",
        { Phase: PlacementPhase.Assigned } placement when !role.IsWantedOnline => $"it is set to offline and is still on {placement.Owner}",
        { Phase: PlacementPhase.Assigned } placement when role.Status is { GivenUp: true } status => $"it failed on {placement.Owner} ({status.Reason.TrimEnd('.')})",
        _ => null,
    };
}
