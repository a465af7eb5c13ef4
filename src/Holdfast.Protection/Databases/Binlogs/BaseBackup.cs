using Holdfast.Protection.Backups;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Chunking;
using Holdfast.Vault.Repository;

namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>A base backup of MariaDB or MySQL, between two positions in the binary log.</summary>
internal sealed class BaseBackup(BinlogEngine engine, LiveServer server) : IOnlineBackup
{
    private readonly List<string> _warnings = [];
    private TreeBackup? _backup;

    public BackupProgress Progress => _backup?.Meter.Read() ?? new();

    // It reads everything, so each one is a full backup.
    public bool CanBuildOn(DatabaseSnapshot parent) => false;

    public async Task<SavedDatabase> SaveAsync(
        VaultRepository vault,
        DatabaseSnapshot? parent,
        Action<FileIssue>? onIssue,
        CancellationToken cancellationToken
    )
    {
        var (owner, time) = (FileOwner.Of(server.Data), engine.Options.Time);
        List<KeyValuePair<string, string>> details =
        [
            new("owner", new AccountNames().User(owner.User)),
            new("owner-ids", $"{owner.User}:{owner.Group}"),
            .. ServerIdentity.FactsOf(server.Data),
            .. StatementFormat.FactsOf(engine.Options),
            .. await SourceSettings.ReadAsync(engine, server, cancellationToken),
        ];
        if (server.Client.Site.Container is { } container)
            details.Add(new(ContainerOrigin.Fact, container.Name));
        var start = await TryStartLogAsync(cancellationToken);
        var risks = start is null ? [] : await ReplayRisks.FindAsync(server, cancellationToken);
        details.AddRange(risks.Select(risk => KeyValuePair.Create(ReplayRisks.Fact, risk)));
        _warnings.AddRange(risks);
        _backup = new TreeBackup(vault, vault, new Chunker(vault.Config.ChunkerPolynomial), time);
        var result = await engine.CopyAsync(server, _backup, _warnings, RecordStopAsync, cancellationToken);
        return new(result, ["/" + engine.BaseEntry], details) { Warnings = _warnings };

        async Task RecordStopAsync()
        {
            if (start is not null)
            {
                var stop = await server.ReadPositionAsync(cancellationToken);
                details.AddRange([
                    BinlogFacts.Version,
                    new(BinlogFacts.Start, start.Format()),
                    new(BinlogFacts.Stop, stop.Format()),
                    .. server.LogSettings.Format(),
                ]);
            }

            details.Add(DatabaseSnapshot.FormatDataTime(isBase: true, time.GetUtcNow()));
        }
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    /// <summary>Null if the log is unusable. The base backup is still worth having.</summary>
    private async Task<BinlogPosition?> TryStartLogAsync(CancellationToken cancellationToken)
    {
        const string Consequence = "Commits after this backup cannot be restored.";
        if (server.LogProblem is { } problem)
        {
            _warnings.Add($"The binary log cannot be backed up: {problem}. {Consequence}");
            return null;
        }

        try
        {
            // A replay reads a file from its beginning. With a new file, retention can remove all earlier log.
            await server.Client.QueryAsync("flush no_write_to_binlog binary logs", cancellationToken);
            var start = await server.ReadPositionAsync(cancellationToken);
            _warnings.AddRange(CheckSettings());
            return start;
        }
        catch (HoldfastException error)
            when (error.Code is "database.refused" or "database.incomplete" or "database.container-unusable")
        {
            _warnings.Add($"{error.Message.TrimEnd('.')}. {Consequence}");
            return null;
        }
    }

    private IEnumerable<string> CheckSettings()
    {
        if (!server.LogSettings.IsDurable)
            yield return "Set sync_binlog=1 and innodb_flush_log_at_trx_commit=1. Otherwise point-in-time recovery "
                + "needs a new base backup after each crash or failover.";
        if (server.IsLogFiltered)
            yield return "Changes that binlog-do-db or binlog-ignore-db excludes from the log cannot be recovered.";
        if (Path.GetFileName(server["log_bin_basename"]) == server["hostname"].Split('.')[0] + "-bin")
            yield return "The binary log is named after this host. Set log_bin=binlog if the server can fail over.";
        if (BinlogPosition.ParseOffset(server["binlog_expire_logs_seconds"]) is > 0 and < TimeSpan.SecondsPerDay)
            yield return "binlog_expire_logs_seconds is less than a day. Log that expires before its backup is lost.";
    }
}
