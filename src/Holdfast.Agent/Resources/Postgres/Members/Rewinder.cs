using Holdfast.Agent.Resources.Postgres.Archiving;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Replication;
using Holdfast.Contracts.Databases;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Resources.Postgres.Members;

/// <summary>The part of a database's rewind that falls into one term (ADR 146).</summary>
/// <param name="context">The member instance's context. The restore ends with its server.</param>
internal sealed class Rewinder(ResourceContext context, LocalMember member, PrimaryTerm term, MemberServices services)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan JobStartLimit = TimeSpan.FromMinutes(10);

    private string? _accepted;
    private Task<CopyState>? _restore;
    private string? _reached;

    /// <summary>On a serving primary, begins a requested restore and records its outcome.</summary>
    public async Task ServeAsync(MemberView view, CancellationToken cancellationToken)
    {
        var next = view.Cluster.RewindOf(view.Role) switch
        {
            { Phase: RewindPhase.Requested } rewind => Accept(rewind),
            { Phase: RewindPhase.Restoring } rewind => Advance(view, rewind),
            _ => null,
        };
        if (next is not null)
            await WriteAsync(view, next, null, cancellationToken);
    }

    /// <summary>Makes the restored copy the recorded primary. This is the point of no return.</summary>
    public async Task SwitchAsync(MemberView view, CancellationToken cancellationToken)
    {
        var rewind = view.Cluster.RewindOf(view.Role)!;
        member.SetDirectory(await member.Server.InspectAsync(cancellationToken));
        if (!member.Directory!.Kept.Any(kept => kept.CopyId == rewind.Restored!.Copy.Id))
        {
            await WriteAsync(view, rewind.Failed("The restored copy was deleted."), null, cancellationToken);
            return;
        }

        var record = RewindRules.Complete(view.Cluster, view.Role, rewind.Restored!, term.Epoch);
        await WriteAsync(view, rewind with { Phase = RewindPhase.Done }, record, cancellationToken);
    }

    private static HoldfastException Failure(string message) =>
        new(ErrorKind.Conflict, "database.rewind-failed", message);

    private RewindRecord Accept(RewindRecord rewind)
    {
        (_accepted, _restore) = (rewind.Id, null);
        return rewind with { Phase = RewindPhase.Restoring };
    }

    private RewindRecord? Advance(MemberView view, RewindRecord rewind)
    {
        if (_accepted != rewind.Id)
            return rewind.Failed($"The agent on {view.Node} was restarted meanwhile.");

        _restore ??= RestoreAsync(view, rewind, context.Abandoned);
        if (!_restore.IsCompleted)
            return null;
        return _restore.IsCompletedSuccessfully
            ? rewind with
            {
                Phase = RewindPhase.Switching,
                Restored = _restore.Result,
                ReachedPoint = view.Cluster.Settings?.Format >= RewindRecord.ReachedPointFormat ? _reached : null,
            }
            : rewind.Failed(_restore.Exception?.InnerException?.Message ?? "The restore was interrupted.");
    }

    private async Task<CopyState> RestoreAsync(
        MemberView view,
        RewindRecord rewind,
        CancellationToken cancellationToken
    )
    {
        await member.Server.SpoolWalAsync(cancellationToken);
        await RunJobAsync(rewind, cancellationToken);
        var copy = await member.Server.RestoreBesideAsync(rewind.Id, FillAsync, cancellationToken);
        return copy.Shutdown.Timeline > rewind.Timeline
            ? new(new(view.Node, copy.CopyId), copy.SystemId, copy.Shutdown)
            : throw Failure($"The vault of job {rewind.Job} lacks the present timeline, {rewind.Timeline}.");

        async Task FillAsync(string path, CancellationToken token)
        {
            RequireActiveTerm();
            var restore = new VaultSource(context, view.Settings, member.AddEvent).RestoreAsync(
                rewind.Source,
                path,
                isInPlace: true,
                token
            );
            await Task.WhenAny(restore);
            RequireActiveTerm();
            _reached = (await restore).ReachedPoint;
        }
    }

    // A step after the server's stop would create its unit again, which holds up the release.
    private void RequireActiveTerm()
    {
        if (!term.IsActive)
            throw new OperationCanceledException();
    }

    private async Task RunJobAsync(RewindRecord rewind, CancellationToken cancellationToken)
    {
        var (now, begun) = (context.Time.GetUtcNow(), context.Time.GetTimestamp());
        var id = $"{JobRun.IdOf(now)}-{rewind.Id[..6]}";
        var jobs = new JobRegistry(services.Registry);
        if (await jobs.WantAsync(rewind.Job, ledger => ledger.Ask(id), now, cancellationToken) is JobOutcome.Refused no)
            throw Failure($"Job {rewind.Job} cannot be started: {no.Reason}");

        while (true)
        {
            RequireActiveTerm();
            switch (services.Feed.Current!.View.Ledgers.GetValueOrDefault(rewind.Job).Value?.Find(id))
            {
                case { State: JobState.Completed }:
                    return;
                case { State: not (JobState.Running or JobState.Resuming) } run:
                    throw Failure($"Job {rewind.Job} did not save the present state: {run.Reason}");
                case null when context.Time.GetElapsedTime(begun) > JobStartLimit:
                    throw Failure($"Job {rewind.Job} did not start within {Durations.Format(JobStartLimit)}.");
            }

            await Task.Delay(PollInterval, context.Time, cancellationToken);
        }
    }

    private async Task WriteAsync(
        MemberView view,
        RewindRecord next,
        ReplicationRecord? record,
        CancellationToken cancellationToken
    )
    {
        if (!view.Owns(term.Epoch))
            return;
        var transaction = ReplicationWrites.Rewind(view.Cluster, view.Role, next, record);
        var outcome = await services.Registry.Store.CommitAsync(transaction, cancellationToken);
        await services.Feed.SeeAsync(outcome, view.Cluster, cancellationToken);
        if (outcome is CommitOutcome.Committed && !next.IsRunning())
        {
            var kind = next.Phase == RewindPhase.Done ? "database.rewound" : "database.rewind-failed";
            member.AddEvent(kind, DatabaseRewind.Of(view.Role.Value, next).Message);
        }
    }
}
