using Holdfast.Protection.Backups;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>Appends the new part of a server's binary log to its chain. It changes nothing on the server.</summary>
internal sealed class BinlogBackup(
    BinlogEngine engine,
    VaultRepository vault,
    VaultLock held,
    SnapshotRecorder recorder
)
{
    private readonly DatabaseOptions _options = engine.Options;
    private readonly LogChain _chain = new(vault, engine.Name, engine.Options.Name, engine.Options.Time);
    private readonly LogFileWriter _writer = new(vault, engine.Options.Time);
    private string? _statementProblem;

    /// <exception cref="HoldfastException">
    /// <c>database.binary-log-off</c>, <c>database.log-*</c>, or an error of <see cref="LiveServer.ConnectAsync"/>.
    /// </exception>
    public async Task<LogBackupResult> RunAsync(CancellationToken token)
    {
        var (name, data) = (_options.Name, RealPath.Of(_options.RequireDataFolder()));
        // The chain is read first, so that the server's position is beyond every base backup in it.
        await _chain.OpenAsync(data, token);
        BinlogFacts.RequireKnown(_chain.Entries);
        var (known, began) = (new BinlogChain(_chain.Entries), _options.Time.GetUtcNow());
        RequireSameServer(known, data);
        var recorded = _chain.Entries.FindLast(entry => entry.Facts.Detail(BinlogFacts.BaseName) is not null)?.Facts;
        var server = await TryConnectAsync(data, recorded, token);
        if (server?.LogProblem is { } problem)
            throw await RecordLogOffAsync(known, problem, token);
        if (
            server is not null
            && !_options.AcceptsStatements
            && StatementFormat.FindProblem(server["binlog_format"]) is { } clause
        )
            _statementProblem = $"'{name}' {clause}";
        if (known.Bases.Count == 0)
            return await EndIdleAsync($"'{name}' has no base backup yet, so its binary log was not saved.", token);

        var settings = server is null ? BinlogSettings.Of(recorded!) : server.LogSettings;
        var position = server is null ? null : await server.ReadPositionAsync(token);
        var isDurable = settings.IsDurable && (recorded is null || BinlogSettings.Of(recorded).IsDurable);
        var batch = ReadBatch(known, data, settings with { IsDurable = isDurable }, position, token);
        var newest = known.Bases[^1];
        var changes = server is null ? [] : await SourceSettings.FindChangesAsync(newest.Facts, server, began, token);
        var warning =
            server is null ? $"The server of '{name}' is not running. Only its files were read."
            : changes.Count > 0 ? $"{SourceSettings.DescribeChanges(changes)} Take a base backup."
            : null;
        if (batch.Ranges.Count == 0)
            return known.FindOpenGap() is { } gap ? throw BinlogRules.Error(gap) : await EndIdleAsync(warning, token);

        await _chain.BeginAppendAsync(batch.Ranges.Sum(range => range.To - range.Start.Offset), token);
        var root = await _writer.SaveTreesAsync(
            BinlogFacts.Directory,
            await _writer.SaveSlicesAsync(batch.Slices, token),
            [],
            token
        );
        await vault.FlushAsync(token);
        var files = await new StoredFiles(vault).ListAsync(root, BinlogFacts.Directory, token);
        await _writer.VerifySlicesAsync(files!, batch.Slices, token);
        // A stopped server may have moved to another node, so its files vouch for no later time than their own.
        var until = server is null ? File.GetLastWriteTimeUtc(batch.Slices[^1].Path) : began;
        var saved = await AppendAsync(
            root,
            [
                .. ServerIdentity.FactsOf(data),
                .. settings.Format(),
                .. SourceSettings.FormatChanges(newest, changes),
                .. BinlogFacts.Format(batch.Ranges, batch.Gtids),
                DatabaseSnapshot.FormatDataTime(isBase: false, until),
            ],
            token
        );
        var stored = new DatabaseBackupResult(saved, _writer.Counts)
        {
            Gap = new BinlogChain(_chain.Entries).FindOpenGap(),
            ClosedGaps = ClosedLogGap.FindAll(_chain.Entries),
        };
        return new LogBackupResult(stored, stored.ClosedGaps, warning) { StatementProblem = _statementProblem }.With(
            _chain
        );
    }

    private static void RequireSameServer(BinlogChain known, string data)
    {
        if (known.Bases is [.., var newest] && ServerIdentity.Differs(newest, ServerIdentity.Of(data)))
            throw new HoldfastException(
                ErrorKind.Conflict,
                "database.wrong-server",
                $"'{data}' belongs to another server than base backup {newest.Snapshot.ShortId} of "
                    + $"'{newest.Facts.Name}'. Its log was not saved.",
                "Give each server its own name. If this one is meant to have the name, take a base backup of it."
            );
    }

    private static BinlogBatch ReadBatch(
        BinlogChain known,
        string data,
        BinlogSettings settings,
        BinlogPosition? position,
        CancellationToken token
    )
    {
        var baseName = Path.Combine(data, settings.BaseName);
        try
        {
            var files = BinlogFile.List(baseName, ServerIdentity.OriginOf(data));
            if (position is not null)
            {
                files.RemoveAll(file => position.IsBefore(file.At(0)));
                files = files.ConvertAll(file =>
                    file.Id == position.Id ? file with { Length = position.Offset } : file
                );
            }

            var batch = BinlogBatch.Read(known, files, settings.IsDurable, token);
            return position is null || batch.End == position
                ? batch
                : throw new HoldfastException(
                    ErrorKind.Conflict,
                    "database.log-damaged",
                    $"The binary log '{baseName}' is readable up to {batch.End}, but the server is at {position}.",
                    "Take a base backup, which starts a new file."
                );
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "database.incomplete",
                $"The binary log '{baseName}' cannot be read: {error.Message}",
                "No snapshot was saved. Run the backup as root or as the server's account.",
                error
            );
        }
    }

    /// <summary>Null if the server is down and the chain says where its files are.</summary>
    private async Task<LiveServer?> TryConnectAsync(string data, DatabaseFacts? recorded, CancellationToken token)
    {
        try
        {
            return await LiveServer.ConnectAsync(engine, token);
        }
        catch (HoldfastException error) when (error.Code is "database.unreachable" or "database.wrong-server")
        {
            if (recorded is null || !HasKnownFile(data, recorded) || RunningServer.Uses(data))
                throw;
            return null;
        }
    }

    // Without a server to ask, only a file that the chain knows shows that the directory is this database's.
    private bool HasKnownFile(string data, DatabaseFacts recorded)
    {
        var known = new BinlogChain(_chain.Entries);
        var directory = Path.GetDirectoryName(Path.Combine(data, BinlogSettings.Of(recorded).BaseName))!;
        return known
            .Bases.Select(BinlogFacts.StartOf)
            .TakeLast(1)
            .Append(known.Head?.Range.End)
            .OfType<BinlogPosition>()
            .Any(file =>
                Path.Combine(directory, file.File) is var path
                && File.Exists(path)
                && BinlogFile.TryOpen(path, ServerIdentity.OriginOf(data))?.Id == file.Id
            );
    }

    // Once logging is on again, the files alone would not show that anything is missing between them.
    private async Task<HoldfastException> RecordLogOffAsync(BinlogChain known, string problem, CancellationToken token)
    {
        if (
            known.Logs is [.., var last]
                ? BinlogFacts.RangesOf(last).Any()
                : known.Bases.Exists(backup => BinlogFacts.StartOf(backup) is not null)
        )
        {
            await _chain.BeginAppendAsync(bytes: 0, token);
            var empty = await new Tree([]).SaveAsync(vault, token);
            await vault.FlushAsync(token);
            await AppendAsync(empty.Id, [], token);
        }

        return new(
            ErrorKind.Conflict,
            "database.binary-log-off",
            $"The binary log of '{_options.Name}' cannot be backed up: {problem}.",
            "Change the server's settings, restart it and take a base backup."
        );
    }

    private async Task<LogBackupResult> EndIdleAsync(string? warning, CancellationToken token)
    {
        await _chain.EndIdleAsync(token);
        return new LogBackupResult(null, ClosedLogGap.FindAll(_chain.Entries), warning)
        {
            StatementProblem = _statementProblem,
        }.With(_chain);
    }

    private Task<DatabaseSnapshot> AppendAsync(
        BlobId root,
        KeyValuePair<string, string>[] details,
        CancellationToken token
    )
    {
        var facts = _chain.Entries[^1].Facts with
        {
            Type = DatabaseBackupType.Log,
            Details = [BinlogFacts.Version, .. details, .. StatementFormat.FactsOf(_options)],
        };
        var (result, now) = (new BackupResult(root, _writer.Counts, IsComplete: true), _options.Time.GetLocalNow());
        return _chain.AppendAsync(
            facts,
            numbered => DatabaseSnapshots.Make(numbered, result, ["/" + BinlogFacts.Directory], null, now, now),
            recorder,
            held,
            token
        );
    }
}
