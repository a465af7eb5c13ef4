using System.Collections.Immutable;
using Holdfast.Contracts.Nodes;
using static Holdfast.Contracts.Approvals.DestructiveActs;
using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Contracts.Syncs;

/// <summary>
/// The operations on syncs. <see cref="ClusterApi.Apply"/> creates and changes them. Whatever chooses a path or an
/// account, or changes files, needs an administrator.
/// </summary>
public static class SyncApi
{
    private static readonly ApiGroup Group = new(ApiArea.Jobs, ApiServers.All);

    // An unsaved document reads any path as any account, so a limited token needs what saving it would need.
    private static readonly ImmutableArray<string> AreasOfApply = [ApiArea.Jobs, ApiArea.Cluster, ApiArea.Policies];

    public static Contract<SyncList> List => new(Group, "/syncs", "Lists syncs.");

    public static Contract<SyncDetail> Get => new(Group, "/syncs/{sync}", "Returns a sync with its configuration.");

    public static Contract<Done> Delete =>
        new(
            Group,
            "DELETE /syncs/{sync}",
            Deletes,
            [SyncDelete, RoleDelete],
            "Deletes a sync. Its files and versions stay."
        );

    public static Contract<Done> Run =>
        new(Group, "POST /syncs/{sync}/run", Controls, [], "Runs a sync now. A monitor rescans its endpoints.");

    public static Contract<JobPauseRequest, Done> Pause =>
        new(Group, "POST /syncs/{sync}/pause", Controls, [], "Pauses a sync.");

    public static Contract<Done> Resume => new(Group, "POST /syncs/{sync}/resume", Controls, [], "Resumes a sync.");

    public static Contract<SyncDecisionRequest, Done> Confirm =>
        new(
            Group,
            "POST /syncs/{sync}/confirm",
            Overwrites | Deletes,
            [SyncConfirm],
            "Applies the changes that the brake holds."
        );

    public static Contract<SyncDecisionRequest, Done> Reject =>
        new(Group, "POST /syncs/{sync}/reject", Configures, [], "Rejects the changes that the brake holds.");

    public static Contract<SyncTestResult> Test =>
        new(Group, "POST /syncs/{sync}/test", Inspects, [], "Tests each endpoint's connection and permissions.");

    public static Contract<SyncPreview> Preview =>
        new(Group, "POST /syncs/{sync}/preview", Inspects, [], "Lists what a sync would change now.");

    public static Contract<string, SyncTestResult> TestDeclaration =>
        new(Group, "POST /sync-tests", Reveals, [], "Tests the endpoints of an unsaved kind: Sync document.")
        {
            Areas = AreasOfApply,
        };

    public static Contract<string, SyncPreview> PreviewDeclaration =>
        new(Group, "POST /sync-previews", Reveals, [], "Lists what an unsaved kind: Sync document would change.")
        {
            Areas = AreasOfApply,
        };

    public static Contract<SyncConflictList> ListConflicts =>
        new(Group, "/syncs/{sync}/conflicts", "Lists the latest conflicts, newest first.");

    public static Contract<SyncLockList> ListLocks =>
        new(Group, "/syncs/{sync}/locks", "Lists the locked files.")
        {
            Query = [("limit", "The most locks to return, up to 1000. Default: 100.")],
        };

    public static Contract<SyncUnlockRequest, Done> Unlock =>
        new(Group, "POST /syncs/{sync}/unlock", Controls, [], "Breaks the lock on a file.");

    public static Contract<SyncVersionList> ListVersions =>
        new(Group, "/syncs/{sync}/versions", "Lists the kept versions at one endpoint, newest first.")
        {
            Query =
            [
                ("endpoint", "The endpoint's name. Required."),
                ("path", "Only this file or directory, relative to the endpoint."),
                ("since", "Only versions that were replaced or deleted since this time."),
                ("limit", "The most versions to return, up to 1000. Default: 100."),
            ],
        };

    public static Contract<SyncUndoRequest, SyncUndoResult> Undo =>
        new(Group, "POST /syncs/{sync}/undo", Overwrites, [SyncUndo], "Restores kept versions at one endpoint.");
}
