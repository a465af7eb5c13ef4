using Holdfast.Agent.Events;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Resources.Postgres.Archiving;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Replication;
using Holdfast.Contracts.Databases;
using Holdfast.Contracts.Nodes;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Databases;

/// <summary>Hands a rewind to a database's primary.</summary>
internal sealed class RewindService(ClusterOperations cluster, EventJournal journal, TimeProvider time)
{
    // The rewind first saves the newest WAL, which may be all that is missing.
    private static readonly string[] UnsavedWalErrors =
    [
        "database.target-too-late",
        "database.wal-missing",
        "database.timeline-unknown",
    ];

    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    public async Task<string> PreviewAsync(
        RoleName name,
        DatabaseRewindRequest request,
        Func<NodeName, LookRequest, Task> look
    )
    {
        var (view, seen) = cluster.CurrentSituation();
        var rewind = RewindRequests.Begin(view, seen, name, request);
        var primary = view.ReplicationOf(name)!.Primary.Node;
        var doubt = await CheckTargetAsync(name, rewind, preview => look(primary, preview));
        var target = request switch
        {
            { TargetTime: { } at } => $"{at.UtcDateTime:u}",
            { TargetLsn: { } lsn } => $"LSN {lsn}",
            { TargetXid: { } xid } => $"transaction {xid}",
            _ => $"the end of timeline {request.Timeline}",
        };
        return $"Database {name} would return to {target} from the vault of job {rewind.Job}, without any later "
            + "commit. Its primary would restart and keep the present data directory, and its standbys would be "
            + $"cloned again.{doubt}";
    }

    public async Task<DatabaseRewind> BeginAsync(RoleName name, DatabaseRewindRequest request)
    {
        // Not cancelled with the request: one that is left unanswered would begin when the primary is upgraded.
        await cluster.UpdateDatabaseAsync(
            name,
            (view, seen) => ReplicationWrites.Rewind(view, name, RewindRequests.Begin(view, seen, name, request)),
            CancellationToken.None
        );
        journal.Add("database.rewind-asked", $"A rewind of database {name} was requested.", name.Value);

        for (var begun = time.GetTimestamp(); IsUnanswered() && time.GetElapsedTime(begun) < AnswerLimit; )
            await Task.Delay(PollInterval, time);
        if (IsUnanswered())
        {
            await cluster.UpdateDatabaseAsync(
                name,
                (view, _) => ReplicationWrites.Rewind(view, name, Withdraw(view.RewindOf(name)!)),
                CancellationToken.None
            );
        }

        return DatabaseRewind.Of(name.Value, cluster.CurrentSituation().View.RewindOf(name)!);

        bool IsUnanswered() => cluster.Situation().View.RewindOf(name)?.Phase == RewindPhase.Requested;
    }

    /// <returns>What remains uncertain, as sentences to append; empty if the vault covers the target.</returns>
    private static async Task<string> CheckTargetAsync(RoleName name, RewindRecord rewind, Func<LookRequest, Task> look)
    {
        var source = rewind.Source;
        var preview = new LookRequest(
            LookKind.RestorePreview,
            source[RestoreSource.Vault],
            source[RestoreSource.PasswordFile],
            Target: "/nonexistent/data",
            Database: RestoreSource.DatabaseOf(source) with
            {
                ReplaceSource = false,
            }
        );
        try
        {
            await look(preview);
            return "";
        }
        catch (HoldfastException error) when (UnsavedWalErrors.Contains(error.Code))
        {
            return $" The vault does not cover the target yet. {error.Message} The rewind saves the newest WAL first, "
                + "and changes nothing if that is not enough.";
        }
        catch (HoldfastException error)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "database.rewind-failed",
                $"Database {name} was not rewound. {error.Message} [{error.Code}]",
                error.Hint,
                error
            );
        }
    }

    private static RewindRecord Withdraw(RewindRecord rewind) =>
        rewind.Phase == RewindPhase.Requested
            ? rewind.Failed("Its primary did not answer. If that node runs an older Holdfast, upgrade it.")
            : rewind;
}
