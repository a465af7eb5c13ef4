using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Hosting;
using Holdfast.Management.Histories;
using Holdfast.Management.People;
using Holdfast.Management.Policies;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Management.Api;

/// <summary>Handles the operations that change a policy's history or jobs without applying it.</summary>
internal sealed class RetentionOperations(
    PolicyDesk policies,
    PolicyJobService jobs,
    RetentionPreviews previews,
    UnmanagedService unmanaged,
    SuspectChangeService suspects,
    MissingPointService missing
)
{
    public IEnumerable<Operation> All() =>
        [
            RetentionApi.ListUnmanaged.HandledBy(
                (http, _) => unmanaged.ListAsync(ListQueries.Text(http, "vault"), http.RequestAborted)
            ),
            RetentionApi.ListExpiring.HandledBy(
                (http, _) => previews.OfJobAsync(NodeApi.Part(http, "job"), http.RequestAborted)
            ),
            RetentionApi.Adopt.HandledBy(
                (http, by, request) =>
                    unmanaged.AdoptAsync(NameIn(http), request, IsDryRun(http) ? null : by, http.RequestAborted)
            ),
            RetentionApi.Expire.HandledBy(
                (http, by, request) =>
                    unmanaged.ExpireAsync(NameIn(http), request, IsDryRun(http) ? null : by, http.RequestAborted)
            ),
            RetentionApi.AcceptChange.HandledBy(
                (http, by, request) =>
                    suspects.AcceptAsync(NameIn(http), request, IsDryRun(http) ? null : by, http.RequestAborted)
            ),
            RetentionApi.ListMissing.HandledBy((http, _) => missing.ListAsync(NameIn(http), http.RequestAborted)),
            RetentionApi.AcceptLoss.HandledBy(
                (http, by, request) =>
                    missing.AcceptAsync(NameIn(http), request, IsDryRun(http) ? null : by, http.RequestAborted)
            ),
            PolicyApi.PreviewDeletion.HandledBy((http, _) => PreviewDeletionAsync(NameIn(http), http.RequestAborted)),
            PolicyApi.Delete.HandledBy((http, by) => DeleteAsync(NameIn(http), by, http.RequestAborted)),
            PolicyApi.Rename.HandledBy(RenameAsync),
            PolicyApi.Confirm.HandledBy(ConfirmAsync),
        ];

    private static string NameIn(HttpContext http) => NodeApi.Part(http, "name");

    private static bool IsDryRun(HttpContext http) => Booleans.Parse(http.Request.Query["dryRun"]) is true;

    private async Task<PolicyPreview> PreviewDeletionAsync(string name, CancellationToken token)
    {
        var (preview, effects) = await PlanDeletionAsync(name, token);
        return effects.AddTo(preview);
    }

    private async Task<Done> DeleteAsync(string name, Person by, CancellationToken token)
    {
        var (_, effects) = await PlanDeletionAsync(name, token);
        await policies.RemoveAsync(name, by, token);
        var expire = effects.Reports.Any(report => report.RestorePoints > 0);
        return new($"Policy {name} and its jobs deleted.{(expire ? "" : " Its snapshots are kept.")}")
        {
            Warning = effects.Sentences.Count == 0 ? null : string.Join(' ', effects.Sentences),
        };
    }

    private async Task<(PolicyPreview, RetentionEffects)> PlanDeletionAsync(string name, CancellationToken token)
    {
        var (id, roles) = (policies.Require(name).Identity, await policies.RolesAsync(token));
        var preview = PolicyPlan.Deletion(id, roles);
        var after = ClaimChanges.After(roles, [], preview.Jobs.Select(job => job.Name));
        return (preview, await previews.OfChangeAsync([new(id, [], [], [], [])], roles, [.. after], token));
    }

    private async Task<Done> RenameAsync(HttpContext http, Person by, RenamePolicyRequest request)
    {
        var (name, newName) = (NameIn(http), request.Name ?? "");
        if (!IsDryRun(http))
            return await jobs.RenameAsync(name, newName, by, http.RequestAborted);
        await jobs.PlanRenameAsync(name, newName, http.RequestAborted);
        return new($"Policy {name} would be named {newName}. Its jobs and snapshots would stay with it.");
    }

    private async Task<PolicyPreview> ConfirmAsync(HttpContext http, Person by)
    {
        var (name, token) = (NameIn(http), http.RequestAborted);
        var (preview, changes) = await jobs.PlanConfirmationAsync(name, token);
        var roles = await policies.RolesAsync(token);
        var after = ClaimChanges.After(roles, changes.HeldUpdates, changes.Obsolete);
        var effects = await previews.OfChangeAsync(
            [policies.Compile(policies.Require(name))],
            roles,
            [.. after],
            token
        );
        return effects.AddTo(IsDryRun(http) ? preview : await jobs.ConfirmAsync(name, by, token));
    }
}
