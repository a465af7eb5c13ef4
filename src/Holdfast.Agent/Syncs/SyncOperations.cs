using Holdfast.Agent.Operations;
using Holdfast.Agent.Scheduling;
using Holdfast.Agent.Status;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Syncs;
using Holdfast.Configuration;
using Holdfast.Contracts.Helpers.Syncs;
using Holdfast.Contracts.Syncs;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Syncs;

/// <summary>The operations on a saved sync. Any node carries them out.</summary>
internal sealed class SyncOperations(
    SyncContext node,
    ClusterOperations cluster,
    JobOperations jobs,
    StatusReport status,
    WorkerClient workers
)
{
    private const int MaxAttempts = 10;

    /// <summary>Returns the node of an endpoint whose worker is running.</summary>
    public static NodeName RequireAvailable(SyncInstance sync, SyncEndpointSpec endpoint) =>
        sync.Locate(endpoint) switch
        {
            { Worker.Fingerprint: not null, Node: { } at } => at,
            var location => throw new HoldfastException(
                ErrorKind.Unavailable,
                "sync.endpoint-unavailable",
                $"Endpoint {endpoint.Name} of sync {sync.Name} is unavailable: {location.Reason}.",
                "Try again when it is available."
            ),
        };

    public SyncInstance Find(string name)
    {
        var view = cluster.Situation().View;
        return view.Syncs().FirstOrDefault(role => role.Name.Value == name) is { } found
            ? SyncInstance.Of(view, found)
            : throw NearestName.NotFound("sync", name, view.Syncs().Select(role => role.Name.Value));
    }

    public SyncList List()
    {
        var view = cluster.Situation().View;
        return new([.. view.Syncs().Select(role => Describe(SyncInstance.Of(view, role)))], cluster.Format);
    }

    public SyncDetail Get(SyncInstance sync) =>
        new(
            Describe(sync),
            DeclarationWriter.Write(sync.View.Roles[sync.Name].Value),
            [.. (sync.View.Ledgers.GetValueOrDefault(sync.Name).Value?.Runs ?? []).Select(Jobs.RunReport.Describe)]
        );

    public async Task<string> DeleteAsync(SyncInstance sync, CancellationToken cancellationToken)
    {
        await cluster.UpdateRoleAsync(
            sync.Name,
            role => role with { Desired = DesiredState.Offline, Deleting = true },
            cancellationToken,
            byHand: true
        );
        var message = $"Sync {sync.Name} will be stopped and deleted. Its files and their .holdfast directories stay.";
        return Announce("sync.deleted", sync, message);
    }

    public async Task<string> RunAsync(SyncInstance sync, CancellationToken cancellationToken)
    {
        if (!sync.Spec.IsMonitor)
        {
            var queued = await jobs.RunAsync(sync.Name, isFresh: true, cancellationToken);
            return $"{queued.Message} {queued.Warning}".TrimEnd();
        }

        RequireSession(sync);
        var available = sync
            .Spec.Endpoints.Where(one => sync.Locate(one).Worker?.Fingerprint is not null)
            .Select(one => one.Name)
            .ToList();
        await Task.WhenAll(
            available.Select(name => AskEndpointAsync(sync, name, new(SyncOperation.Rescan), cancellationToken))
        );
        return $"Sync {sync.Name} is rescanning {available.Count} of {sync.Spec.Endpoints.Length} endpoints.";
    }

    public Task<string> PauseAsync(SyncInstance sync, string? reason, CancellationToken cancellationToken) =>
        jobs.WantAsync(
            sync.Name,
            ledger => ledger.Keep(new JobHold(node.Time.GetUtcNow(), reason)),
            "is paused",
            cancellationToken
        );

    public Task<string> ResumeAsync(SyncInstance sync, CancellationToken cancellationToken) =>
        jobs.WantAsync(sync.Name, ledger => ledger.Keep(null), "is resumed", cancellationToken);

    /// <summary>Stores the decision, so that it reaches the session wherever and whenever that runs.</summary>
    public async Task<string> DecideAsync(string name, BrakeDecision decision, CancellationToken cancellationToken)
    {
        for (var attempt = 0; attempt < MaxAttempts; attempt++)
        {
            await node.Feed.RefreshAsync(cancellationToken);
            var sync = Find(name);
            RequireHeld(sync, decision);
            var outcome = await node.Registry.PutAsync(
                RegistryKeys.SyncSessions + sync.Id,
                sync.Stored.Value with
                {
                    Decision = decision,
                },
                RegistryJson.Default.SessionRecord,
                sync.Stored.Revision,
                cancellationToken
            );
            if (outcome is CommitOutcome.Unknown unknown)
                throw new StoreUnavailableException($"The decision may or may not have been saved: {unknown.Reason}");
            if (outcome is not CommitOutcome.Committed)
                continue;

            await node.Feed.SeeAsync(outcome, judged: null, cancellationToken);
            var verb = decision.Confirmed ? "confirmed" : "rejected";
            var message = Announce($"sync.{verb}", sync, $"The held changes of sync {name} were {verb}.");
            if (sync.View.Ledgers.GetValueOrDefault(sync.Name).Value?.Hold is not null)
                return $"{message} This takes effect when the sync is resumed.";
            return sync.Spec.IsMonitor ? message : $"{message} {await RunAsync(sync, cancellationToken)}";
        }

        throw new HoldfastException(
            ErrorKind.Conflict,
            "store.contended",
            $"Sync {name} keeps changing.",
            "Try again."
        );
    }

    public Task<SyncReply> AskSessionAsync(
        SyncInstance sync,
        SyncRequest request,
        CancellationToken cancellationToken
    ) => workers.SendAsync(RequireSession(sync).Node, sync.Id, request, cancellationToken);

    public Task<SyncReply> AskEndpointAsync(
        SyncInstance sync,
        string? name,
        SyncRequest request,
        CancellationToken cancellationToken
    )
    {
        var names = sync.Spec.Endpoints.Select(endpoint => endpoint.Name);
        var endpoint = sync.Spec.Endpoints.FirstOrDefault(endpoint => endpoint.Name == name)
            ?? throw new HoldfastException(
                ErrorKind.Invalid,
                "request.invalid",
                $"endpoint: must be one of {string.Join(", ", names)}.",
                $"See 'holdfast sync show {sync.Name}'."
            );
        return workers.SendAsync(RequireAvailable(sync, endpoint), sync.IdOf(endpoint), request, cancellationToken);
    }

    public string Announce(string kind, SyncInstance sync, string message)
    {
        node.Journal.Add(kind, message, sync.Id);
        return message;
    }

    internal static void RequireHeld(SyncInstance sync, BrakeDecision decision)
    {
        var problem = sync.Stored.Value switch
        {
            null or { Report.Held: null } => $"Sync {sync.Name} holds no changes.",
            { Report.Held.Id: var id } when id != decision.Id => $"Sync {sync.Name} now holds other changes ({id}).",
            // The reverse is allowed, so that a rejection which no session has taken can be corrected.
            { Decision.Confirmed: true } when !decision.Confirmed =>
                $"These changes of sync {sync.Name} were already confirmed.",
            _ => null,
        };
        if (problem is not null)
        {
            var hint = $"Review them with 'holdfast sync show {sync.Name}'.";
            throw new HoldfastException(ErrorKind.Conflict, "sync.not-held", $"{problem} Nothing was changed.", hint);
        }

        if (!decision.Confirmed && sync.Stored.Value?.Report.Held is { CanReject: false } held)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "sync.cannot-reject",
                $"The hold of sync {sync.Name} cannot be rejected, because the directory of {held.Source} was replaced.",
                $"{held.NextStep(sync.Name.Value)}."
            );
        }
    }

    private SessionRecord RequireSession(SyncInstance sync) =>
        sync.LiveSession
        ?? throw new HoldfastException(
            ErrorKind.Unavailable,
            "sync.not-running",
            $"Sync {sync.Name} is not running: {Describe(sync).Reason.TrimEnd('.')}.",
            $"See 'holdfast sync show {sync.Name}'."
        );

    private SyncInfo Describe(SyncInstance sync)
    {
        var (view, seen) = cluster.Situation();
        var job = jobs.Describe(sync.View, sync.Name);
        return SyncDescriptions.Describe(sync, job, status.FrozenIn(view, seen), node.Time.GetUtcNow());
    }
}
