using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Coverage;
using Holdfast.Contracts.Jobs;

namespace Holdfast.Management.Coverage;

// The log jobs that do not protect their database's commits.
internal sealed partial class CoverageRules
{
    /// <summary>While this job fails, another base backup meets the RPO only for a moment.</summary>
    private VaultJobFacts? FailedLogJobOf(List<VaultJobFacts> backups) =>
        backups
            .SelectMany(backup => _walJobs[(backup.Vault, backup.Options.SnapshotHost())])
            .FirstOrDefault(log => log is { IsWal: true, IsEnabled: true, Info.Last.State: JobState.Failed });

    /// <summary>The log jobs whose server does not give them a log from which its commits can be restored.</summary>
    private IEnumerable<(string Kind, string Reason, ClosingCommands.Remedy Remedy)> UnusableLogs(
        List<VaultJobFacts> backups
    ) =>
        from log in backups.SelectMany(backup => _walJobs[(backup.Vault, backup.Options.SnapshotHost())])
        let last = log is { IsWal: true, IsEnabled: true } ? log.Info?.Last : null
        where
            last is not null
            && (
                last.Figures.ContainsKey(DatabaseJob.ArchiveFailingFigure)
                || last.Figures.ContainsKey(DatabaseJob.StatementsFigure)
                || last.Reason.EndsWith("[database.archive-failing]", StringComparison.Ordinal)
            )
        select (
            CoverageGap.LogGap,
            ControlCharacters.EscapeLine($"Job {log.Name} reported: {last.Reason.TrimEnd('.')}."),
            ClosingCommands.SaveLog(log)
        );

    private static string DescribeFailure(VaultJobFacts log) =>
        ControlCharacters.EscapeLine($"Job {log.Name} failed to save its log: {log.Info!.Last!.Reason.TrimEnd('.')}.");
}
