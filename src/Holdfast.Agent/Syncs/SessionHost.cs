using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Syncs;
using Holdfast.Configuration;
using Holdfast.Configuration.Jobs;
using Holdfast.Contracts.Helpers.Syncs;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Syncs;

/// <summary>
/// Tells a session's worker about its endpoints and stores its reports. The job's loop starts and stops that worker;
/// only a trial's is started here.
/// </summary>
internal sealed class SessionHost(SyncContext node, string id) : WorkerHost(node, id)
{
    private long _publishedAt;
    private (string? Fingerprint, Epoch Placement) _worker;

    public override Task<SyncReply?> RequestAsync(SyncRequest request, CancellationToken cancellationToken)
    {
        // The requester may have seen an endpoint appear before this host's next step.
        if (Socket is { } socket)
            Configure(socket);
        return base.RequestAsync(request, cancellationToken);
    }

    protected override bool IsWanted(SyncInstance sync) => sync.SessionNode == Node.Name;

    protected override async Task<TimeSpan> StepAsync(
        SyncInstance sync,
        long incarnation,
        CancellationToken cancellationToken
    )
    {
        var socket = Listen(owner: null);
        if (IsTrial && !Unit.WasStarted(sync.Digest, incarnation))
        {
            const string Kind = SyncAgentLink.TrialWorker;
            await Unit.StartAsync(Kind, null, SocketPath, LogFile, sync.Digest, incarnation, cancellationToken);
        }

        Configure(socket);
        if (socket.Latest is not ({ SessionReport: { } report }, var listening))
            return Idle;

        // A worker of an earlier placement was counted already, even if another node's session has run since.
        SessionRecord? stored = sync.Stored.Value;
        if (stored?.Report.Fingerprint == report.Fingerprint)
            _worker = (report.Fingerprint, stored.Placement);
        else if (listening || _worker.Fingerprint != report.Fingerprint)
            _worker = (report.Fingerprint, sync.PlacementEpoch);
        if (_worker.Placement != sync.PlacementEpoch)
            return Idle;
        var next = SessionRecords.Merge(sync, Node.Name, report, listening, Node.Time.GetUtcNow());
        var value = RegistryJson.Encode(next, RegistryJson.Default.SessionRecord);
        if (
            stored is not null
            && value.Span.SequenceEqual(RegistryJson.Encode(stored, RegistryJson.Default.SessionRecord).Span)
        )
            return Idle;
        var wait = SessionRecords.PublishInterval(sync.View, value.Length) - Node.Time.GetElapsedTime(_publishedAt);
        if (wait > TimeSpan.Zero && !SessionRecords.IsUrgent(stored, next))
            return wait + TimeSpan.FromMilliseconds(1);

        _publishedAt = Node.Time.GetTimestamp();
        var key = RegistryKeys.SyncSessions + Id;
        var isStored = await CommitAsync(
            new([sync.Ownership, new(key, sync.Stored.Revision)], [new(key, value)]),
            cancellationToken
        );
        if (isStored && !IsTrial)
            Announce(stored, next);
        return RetryDelay;
    }

    // The view is read under the socket's lock, so that an older configuration never follows a newer one.
    private void Configure(WorkerSocket socket) =>
        socket.Configure(latest =>
            SyncInstance.FindActive(Node.Feed.Current!.View, Id) is { } sync && IsWanted(sync)
                ? new() { SessionConfig = ConfigOf(sync, latest?.SessionReport?.Fingerprint) }
                : new()
        );

    private SessionConfig ConfigOf(SyncInstance sync, string? fingerprint)
    {
        SessionRecord? stored = sync.Stored.Value;
        var ownsEpoch =
            stored is not null && (stored.Report.Fingerprint, stored.Placement) == (fingerprint, sync.PlacementEpoch);
        var limit = IsTrial ? null : sync.View.Roles[sync.Name].Value.Resources[0].Text("bandwidth");
        return new(
            sync.Name.Value,
            sync.Spec,
            sync.View.Nodes[Node.Name].Value.Address,
            ownsEpoch ? stored!.Epoch : 0,
            [
                .. from endpoint in sync.Spec.Endpoints
                let at = sync.Locate(endpoint)
                select new SessionPeer(
                    endpoint.Name,
                    at.Node?.Value,
                    at.Worker?.Fingerprint,
                    at.Reason,
                    at.Worker?.LockProblem
                ),
            ],
            NodeSettingsRules.Bandwidth(
                limit is null ? null : JobReading.BytesOf(limit),
                sync.View.SettingsOf(Node.Name).Bandwidth
            ),
            stored?.Report.Held,
            stored?.Decision,
            sync.View.Settings?.Format < SyncSpec.NamesFormat
        );
    }

    private void Announce(SessionRecord? before, SessionRecord after)
    {
        if (after.Report.Held is { } held && held.Id != before?.Report.Held?.Id)
            Node.Journal.Add("sync.held", $"Sync {Id} waits for confirmation: {held.Message}", Id);
        else if (after.Report.Held is null && before?.Report.Held is not null)
            Node.Journal.Add("sync.released", $"The brake of sync {Id} was released.", Id);
        if (after.Totals().Conflicts > (before?.Totals().Conflicts ?? 0) && after.Report.Conflicts is [var latest, ..])
            Node.Journal.Add("sync.conflict", $"Sync {Id} kept both versions of {latest.Path}.", Id);
    }
}
