using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Policies;
using Holdfast.Model.Presence;
using Holdfast.Protection.Backups;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Keeping;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Vaults;

namespace Holdfast.Workers.Jobs;

/// <summary>Handles the <see cref="RetentionHelpers"/>.</summary>
internal static class RetentionCalls
{
    public static HelperHandler[] Handlers() =>
        [
            RetentionHelpers.Preview.HandledBy(PreviewAsync),
            RetentionHelpers.ComparePoints.HandledBy(CompareAsync),
            RetentionHelpers.Expire.HandledBy(ExpireAsync),
            RetentionHelpers.AcceptChange.HandledBy(AcceptAsync),
        ];

    private static async Task<RetentionReport> PreviewAsync(
        RetentionPreviewRequest request,
        HelperContext helper,
        CancellationToken stop
    )
    {
        await using var vault = await new HelperVaults(helper).OpenAsync(request.Vault, stop);
        if (request.Query.Job is null)
        {
            var all = await SnapshotInventory.ReadAsync(vault.Repository, stop);
            var present = Read(all, request.Context, helper);
            if (request.Query.AcceptedSnapshot is not { } id)
                return RetentionReports.OfChange(present, request.Query);
            var accepted = SuspectSnapshots.Accept(id, all.Readable) with { Id = "new" };
            all = all with { Readable = [.. all.Readable.Append(accepted).OrderBy(one => one.Time)] };
            return RetentionReports.OfAcceptance(present, Read(all, request.Context, helper), accepted.Hostname);
        }

        var job = RetentionReports.JobOf(request.Context);
        var forgetter = new Forgetter(
            vault.Repository,
            all => Read(all, request.Context, helper).Plan(job),
            helper.Time
        );
        var plan = await forgetter.PlanAsync(stop);
        return RetentionReports.OfRun(Read(forgetter.Inventory, request.Context, helper), plan, job);
    }

    private static async Task<PresenceResult> CompareAsync(
        PresenceRequest request,
        HelperContext helper,
        CancellationToken stop
    )
    {
        await using var vault = await new HelperVaults(helper).OpenAsync(request.Vault, stop);
        var (known, context) = (request.Context.Presence!, request.Context);
        var before = ExpectedPointsDocument.Decode(known.Expected);
        var check = new PresenceCheck(known, context, context.Due, helper.Time.LocalTimeZone);
        var after = await ListAsync();

        // Without a lock, a listing can miss both a snapshot and the one that replaces it.
        if (
            after.Points.Any(point => point.IsMissing && point.Since == context.Due)
            || after.Logs.Any(log => log.Gap?.Since == context.Due)
        )
            after = await ListAsync();
        return new(ExpectedPointsDocument.Encode(after));

        async Task<ExpectedPoints> ListAsync() =>
            check.Compare(
                before,
                vault.Repository.Config.Id,
                await SnapshotFiles.ListAsync(vault.Repository, Rethrow, stop)
            );

        // A damaged file is a matter for the check. Without a callback, one that was just forgotten would throw too.
        static void Rethrow(VaultFile file, HoldfastException error) => throw error;
    }

    private static async Task<ExpiryCount> ExpireAsync(
        ExpiryRequest request,
        HelperContext helper,
        CancellationToken stop
    )
    {
        await using var vault = await new HelperVaults(helper).OpenAsync(request.Vault, stop);
        var plan = await new Forgetter(vault.Repository, Decide, helper.Time).RunAsync(stop);
        return new(plan.Forget.Count, plan.DeleteAfter);

        ForgetPlan Decide(SnapshotInventory all) =>
            Read(all, request.Context, helper).PlanExpiry(request.History, request.Until, request.Delay);
    }

    private static async Task<SnapshotChange[]> AcceptAsync(
        SnapshotChangeRequest request,
        HelperContext helper,
        CancellationToken stop
    )
    {
        await using var vault = await new HelperVaults(helper).OpenAsync(request.Vault, stop);
        await using var held = await VaultLock.ShareAsync(vault.Repository, helper.Time, stop);
        var accepted = SuspectSnapshots.Accept(request.Snapshot, await vault.SnapshotsAsync(stop));
        var saved = await new SnapshotRecorder().WriteAsync(vault.Repository, held, accepted, stop);
        return [new("accepted", request.Snapshot, saved.Id)];
    }

    private static VaultRetention Read(SnapshotInventory all, WorkerAssignment context, HelperContext helper) =>
        new(all.Readable, context, context.Due, helper.Time.LocalTimeZone);
}
