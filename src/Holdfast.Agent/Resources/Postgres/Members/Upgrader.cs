using Holdfast.Agent.Resources.Postgres.Archiving;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Replication;
using Holdfast.Contracts.Helpers.Postgres;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Resources.Postgres.Members;

/// <summary>The part of a major upgrade that falls into one term (ADR 107).</summary>
internal sealed class Upgrader(LocalMember member, PrimaryTerm term, CopyMaker copies, MemberServices services)
{
    private (string Id, Task Result)? _check;
    private (UpgradedCopy? Copy, string? Error, WalPosition? Shutdown)? _outcome;

    /// <summary>Gets whether <c>pg_upgrade</c> has ended, and the store does not know it yet.</summary>
    public bool HasOutcome => _outcome is not null;

    /// <summary>On a serving primary, runs a requested check and begins a new backup chain.</summary>
    public async Task ServeAsync(MemberView view, CancellationToken cancellationToken)
    {
        var record = view.Record!;
        if (record.NeedsBackup && member.AdmitsClients)
            await StartBackupsAsync(view, cancellationToken);
        if (record.Upgrade is not { Phase: MajorUpgradePhase.Checking } upgrade)
            return;
        if (_check is not { } check || check.Id != upgrade.Id)
            _check = check = (
                upgrade.Id,
                member.Server.CheckUpgradeAsync(upgrade, view.Settings.Parameters, term.Context.Abandoned)
            );
        if (!check.Result.IsCompleted)
            return;

        var next = check.Result.IsCompletedSuccessfully
            ? upgrade with
            {
                Phase = upgrade.IsDryRun ? MajorUpgradePhase.Checked : MajorUpgradePhase.Upgrading,
            }
            : upgrade.Failed(check.Result.Exception?.InnerException?.Message ?? "The check was interrupted.");
        if (await services.TryWriteAsync(view, term.Epoch, record with { Upgrade = next }, cancellationToken))
            ReportFailure(view, next);
    }

    /// <summary>Upgrades the stopped primary's copy into a new one beside it.</summary>
    public async Task RunAsync(MemberView view, CancellationToken cancellationToken)
    {
        var upgrade = view.Record!.Upgrade!;
        term.ReportWaiting($"upgrading to PostgreSQL {upgrade.To}");
        (UpgradedCopy? Copy, string? Error) result;
        try
        {
            result = (await copies.UpgradeAsync(view, upgrade, cancellationToken), null);
        }
        catch (HoldfastException failure)
        {
            result = (null, failure.Message);
        }

        _outcome = (result.Copy, result.Error, await member.Server.ReadShutdownAsync(cancellationToken));
    }

    /// <summary>Records the outcome. A success changes the record and the role's <c>bin</c> together.</summary>
    public async Task CommitAsync(MemberView view, CancellationToken cancellationToken)
    {
        if (
            view.Record is not { Upgrade: { Phase: MajorUpgradePhase.Upgrading } upgrade } record
            || !view.Owns(term.Epoch)
        )
        {
            _outcome = null;
            return;
        }

        // pg_upgrade has started and stopped the old server, so no standby holds its last shutdown record.
        var (copy, error, shutdown) = _outcome!.Value;
        record = record with { CleanStop = shutdown is { } position ? new(position, []) : null };
        if (copy is null)
        {
            var failed = upgrade.Failed(error!);
            if (await services.TryWriteAsync(view, record with { Upgrade = failed }, cancellationToken))
                ReportFailure(view, failed);
            return;
        }

        var upgraded = new CopyState(new(view.Node, copy.CopyId), copy.SystemId, copy.Shutdown);
        var next = MajorUpgradeRules.Complete(record, view.Settings.Bin, upgraded, term.Epoch);
        if (
            await services.TryWriteAsync(
                view,
                next,
                cancellationToken,
                PostgresSettings.WithBin(view.Spec, upgrade.Bin)
            )
        )
            member.AddEvent(
                "database.upgraded",
                $"{view.Role} was upgraded from PostgreSQL {upgrade.From} to {upgrade.To}."
            );
    }

    private void ReportFailure(MemberView view, MajorUpgrade upgrade)
    {
        if (upgrade is { Error: { } error, IsDryRun: false })
            member.AddEvent("database.upgrade-failed", $"{view.Role} stays on PostgreSQL {upgrade.From}. {error}");
    }

    private async Task StartBackupsAsync(MemberView view, CancellationToken cancellationToken)
    {
        var (ledgers, now) = (new JobRegistry(services.Registry), term.Context.Time.GetUtcNow());
        var walJobs = DatabaseJobs.WalJobsOf(view.Cluster, view.Role).Select(job => job.Name);
        foreach (var job in DatabaseJobs.Of(view.Cluster, view.Role).Except(walJobs))
        {
            var run = $"{JobRun.IdOf(now)}-chain";
            var outcome = await ledgers.WantAsync(job, ledger => ledger.Ask(run), now, cancellationToken);
            if (outcome is JobOutcome.CouldNotAsk)
                return;
            member.AddEvent(
                "database.note",
                outcome is JobOutcome.Refused refused
                    ? $"Job {job} could not be started for the new backup chain: {refused.Reason}"
                    : $"Job {job} was started for the new backup chain."
            );
        }

        await services.TryWriteAsync(view, term.Epoch, view.Record! with { NeedsBackup = false }, cancellationToken);
    }
}
