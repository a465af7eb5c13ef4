using Holdfast.Contracts;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Alerts;
using Holdfast.Management.Collecting;
using Holdfast.Management.Link;
using Holdfast.Management.Repository;
using Holdfast.Management.Repository.Tables;

namespace Holdfast.Management.History;

/// <summary>Restores recent history from the cluster store, which survives the loss of a node and of the database.</summary>
internal sealed class StoreBackfill(
    AgentLink agent,
    IAlertStore alerts,
    RepositoryDatabase repository,
    Func<string, JobOrigin?> originOf
)
{
    /// <summary>Adds the alert changes that were made while this database was unavailable or not in use.</summary>
    public async Task RestoreAlertsAsync(CancellationToken cancellationToken)
    {
        foreach (var alert in (await alerts.LoadAsync(cancellationToken)).Alerts.Values)
            await repository.Alerts.PutAsync(
                AlertStore.RowOf(alert),
                alert.AcknowledgedBy,
                cancellationToken,
                onlyIfNewer: true
            );
    }

    /// <summary>Adds the job runs and audit entries whose journal is on a node that is down.</summary>
    public async Task RestoreJournaledAsync(CancellationToken cancellationToken)
    {
        foreach (var job in await agent.CallAsync(JobApi.List, cancellationToken))
        {
            if (job.Last is not null)
                await RestoreRunsAsync(
                    repository,
                    await agent.CallAsync(JobApi.Get.At(job.Name), cancellationToken),
                    originOf(job.Name),
                    cancellationToken
                );
        }

        var audit = await agent.CallAsync(AccessApi.ListAudit.With("limit", "200"), cancellationToken);
        await RestoreAuditAsync(repository, audit, cancellationToken);
    }

    /// <summary>A ledger lacks a run's vault, snapshot details and screenshot, so the journal's entry replaces the row later.</summary>
    internal static Task RestoreRunsAsync(
        RepositoryDatabase repository,
        JobDetail job,
        JobOrigin? origin,
        CancellationToken cancellationToken
    ) =>
        repository.WriteAsync(
            async transaction =>
            {
                var subject = new RunSubject(job.Job.Kind, null, null, [], []);
                foreach (var run in job.Runs)
                {
                    var row = JournalReading.ReadRun(new(job.Job.Name, subject, run), run.Due, origin).Row;
                    if (row.Ended is not null)
                        await OperationsTable.PutAsync(transaction, row, provisional: true);
                }

                return true;
            },
            cancellationToken
        );

    internal static Task RestoreAuditAsync(
        RepositoryDatabase repository,
        IEnumerable<AuditEntry> entries,
        CancellationToken cancellationToken
    )
    {
        // An entry without an outcome is still in progress, and its journal entry will have one.
        List<AuditRow> rows =
        [
            .. from entry in entries
            where entry.Outcome is not null
            orderby entry.At
            select new AuditRow(0, entry.At, entry.Who, entry.From, entry.Node, entry.What, entry.Outcome),
        ];
        return repository.WriteAsync(
            async transaction =>
            {
                await AuditTable.MergeAsync(transaction, rows);
                return true;
            },
            cancellationToken
        );
    }
}
