using Holdfast.Linux.Databases;
using Holdfast.Protection.Restores;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>Restores a MariaDB or MySQL base backup, and replays the binary log on it up to the target.</summary>
internal sealed class BinlogRestore(BinlogEngine engine, DatabaseRestoreRequest request)
{
    private readonly string _folder = Path.GetFullPath(request.Folder);
    private readonly StoredFiles _files = new(request.Source, request.Meter);
    private readonly BinlogStaging _log = new(request.Source, request.Meter);
    private readonly List<string> _warnings = [];
    private readonly ReplayOptions _options = request.Target.Replay;

    public async Task<RestoredDatabase> RunAsync(CancellationToken token)
    {
        var selection = new ReplaySelection(_options)
        {
            AcceptsStatements = _options.AcceptsStatements || StatementFormat.IsAccepted(request.Chain),
        };
        var plan = await PlanAsync(token);
        SourceSettings.Validate(plan.Base.Facts, _options, hasLog: plan.Path.Count > 0);
        RestoreFiles.RequireEmpty(_folder);
        var entry = await _files.FindAsync(plan.Base.Snapshot.Tree, engine.BaseEntry, token)
            ?? throw DatabaseErrors.Damaged(plan.Base, $"{engine.BaseEntry} is missing");
        if (BinlogChain.InterruptionIn(plan.Path) is { } file)
            _warnings.Add(BinlogChain.DescribeInterruption(plan.Base.Facts.Name, file));
        if (
            request
                .Chain.TakeWhile(other => other != plan.Base)
                .LastOrDefault(other => other.IsBase && ServerIdentity.Differs(other, plan.Base.Facts.Server)) is
            { } earlier
        )
            _warnings.Add(ServerIdentity.DescribeChange(earlier, plan.Base));
        _warnings.AddRange(DescribeSource(plan));
        if (request.DryRun && selection.NeedsTables)
            _warnings.Add("A dry run does not read the log, so it cannot check or list what would be skipped.");
        var owner = OwnerOf(plan.Base);
        var restored = ContainerOrigin.Explain(Describe(plan, entry, owner), owner);
        if (request.DryRun)
            return restored;

        request.Meter?.SetTotal(restored.Bytes);
        var target = RealPath.Of(_folder);
        StoredFiles.MakeFolder(target, owner);
        // The files move into place last, so that no server starts on a restore that ended before its target.
        var work = Path.Combine(target, DataDirectories.Unfinished);
        StoredFiles.MakeFolderWithin(work, owner);
        StagedTransaction? last;
        try
        {
            using var scratch = await ContainerOrigin.ScratchIfUnreachableAsync(plan.Base, work, owner, token);
            var reachable = scratch?.Data ?? work;
            StoredFiles.MakeFolderWithin(reachable, owner);
            var data = Path.Combine(reachable, "data");
            await UnpackAsync(plan.Base.Facts, entry, data, owner, token);
            await _log.WriteAsync(plan, (request.Target as RecoveryTarget.Moment)?.Time, selection, reachable, token);
            selection.RequireSkipsAfter(start: null);
            last = await RecoverAsync(restored with { Folder = data }, selection, token);
            if (scratch is not null)
                await DatabaseProgram.RunAsync(FileOwner.Self, "mv", [data, work], "database.write-failed", token);
        }
        catch
        {
            Directory.Delete(work, recursive: true);
            throw;
        }

        foreach (var path in Directory.GetFileSystemEntries(Path.Combine(work, "data")))
            Directory.Move(path, Path.Combine(target, Path.GetFileName(path)));
        Directory.Delete(work, recursive: true);
        DurableTree.Sync(target);
        _warnings.AddRange(selection.DescribeOmissions());
        string[] unlogged =
            selection.Runs.Count == 0
                ? []
                : ["It lacks any change that was made after the base backup with sql_log_bin=0 or without log_bin."];
        var reached = DescribeEnd(last);
        return restored with
        {
            ReachedPoint = reached,
            End = plan.EndAt(last),
            Notes = [$"It was recovered up to {reached}.", .. unlogged, .. restored.Notes],
        };
    }

    private static string DescribeEnd(StagedTransaction? last)
    {
        if (last is null)
            return "the end of the backup";
        var gtid = last.Logged.Gtid is null ? "" : $"GTID {last.Id}, ";
        return $"{last.End} ({gtid}committed at {BinlogRestorePlan.Format(last.Logged.Time)})";
    }

    private static FileOwner OwnerOf(DatabaseSnapshot backup) =>
        ContainerOrigin.OwnerOf(
            backup,
            backup.Facts.Detail("owner") ?? "mysql",
            backup.Facts.Detail("owner-ids")?.Split(':') is [var first, var second]
            && uint.TryParse(first, out var user)
            && uint.TryParse(second, out var group)
                ? new(user, group)
                : FileOwner.Self
        );

    private static HoldfastException Unsupported(string message, string hint) =>
        new(ErrorKind.Invalid, "database.target-unsupported", message, hint);

    private IEnumerable<string> DescribeSource(BinlogRestorePlan plan)
    {
        var facts = plan.Base.Facts;
        string?[] replay =
        [
            SourceSettings.DescribeAssumption(facts, _options),
            SourceSettings.DescribeChanges(plan.Base, plan.Path.Select(stored => stored.Entry)),
            .. facts.AllDetails(ReplayRisks.Fact),
        ];
        string?[] replacement =
        [
            .. SourceSettings.DescribeDirectories(facts),
            SourceSettings.DescribeReplication(facts),
        ];
        return
        [
            .. plan.Path.Count > 0 ? replay.OfType<string>() : [],
            .. request.ReplaceSource ? replacement.OfType<string>() : [],
        ];
    }

    private async Task<BinlogRestorePlan> PlanAsync(CancellationToken token)
    {
        var (chain, name) = (new BinlogChain(request.Chain), engine.Options.Name);
        var bases = chain.Bases.FindAll(entry =>
            entry.Snapshot.Id.StartsWith(request.Base ?? "", StringComparison.Ordinal)
        );
        if (bases.Count == 0)
            throw new HoldfastException(
                ErrorKind.NotFound,
                "database.no-base",
                "There is no such base backup of this database.",
                "List the backups: holdfast database list"
            );
        if (request.Target is RecoveryTarget.Consistent)
            return new(bases[^1], []);

        BinlogFacts.RequireKnown(request.Chain);
        switch (request.Target)
        {
            case RecoveryTarget.End:
                return BinlogRestorePlan.ToLatest(chain, bases);
            case var _ when chain.Head is null:
                throw Unsupported(
                    $"The vault has no binary log of '{name}', so it can be restored only to the end of a backup.",
                    "Choose the backup with --base."
                );
            case RecoveryTarget.Moment moment:
                return BinlogRestorePlan.ToTime(chain, bases, moment.Time);
            case RecoveryTarget.GlobalTransaction wanted:
                var gtid = Gtid.TryParse(wanted.Gtid)
                    ?? throw new HoldfastException(
                        ErrorKind.Invalid,
                        "database.target-invalid",
                        $"'{wanted.Gtid}' is not the GTID of one transaction.",
                        "Write DOMAIN-SERVER-NUMBER for MariaDB, or UUID:NUMBER for MySQL."
                    );
                return BinlogRestorePlan.ToGtid(chain, bases, gtid, await _log.FindAsync(chain, gtid, token));
            default:
                throw Unsupported(
                    $"'{name}' is not PostgreSQL, so it has no LSN or XID to recover to.",
                    "Use --target-time or --target-gtid."
                );
        }
    }

    private RestoredDatabase Describe(BinlogRestorePlan plan, Node entry, FileOwner owner)
    {
        var bytes =
            (plan.Base.Snapshot.Summary?.TotalBytesProcessed ?? (long)entry.Size)
            + plan.Path.Sum(stored => stored.Range.To - stored.Range.Start.Offset);
        string[] logs = [.. plan.Path.Select(stored => stored.Range.Start.File).Distinct()];
        var socket = "--socket=" + Path.Combine(_folder, engine.Name + ".sock");
        string[] start =
        [
            .. SourceSettings.EnvironmentOf(plan.Base.Facts, _options),
            engine.PathOf(engine.Programs.Server),
            .. RestoredServer.Arguments(_folder, owner),
            socket,
            .. request.ReplaceSource ? [] : engine.Isolation,
        ];
        return new(_folder, plan.Base, request.Target, logs, new Dictionary<string, string>(), bytes)
        {
            Warnings = _warnings,
            OutsideDirectories = [.. SourceSettings.DirectoriesOf(plan.Base.Facts)],
            StartCommand = ShellCommand.As(owner, start),
            ConnectCommand = ShellCommand.Format(engine.PathOf(engine.Programs.Client), "--no-defaults", socket),
            Notes =
                request.ReplaceSource
                    ?
                    [
                        "This server replaces the source. Start it with the source's service and options, which must "
                            + $"agree with {RestoredServer.OptionFile}. That file alone sets no binary log or address.",
                        "Take a base backup after you start it. Until then, its new commits cannot be restored.",
                    ]
                : ContainerOrigin.Has(plan.Base)
                    ? [$"To isolate this copy, start it with {string.Join(' ', engine.Isolation)}."]
                : ["This is an isolated copy: its start command turns off networking, replication and events."],
        };
    }

    private async Task UnpackAsync(
        DatabaseFacts facts,
        Node entry,
        string data,
        FileOwner owner,
        CancellationToken token
    )
    {
        StoredFiles.MakeFolderWithin(data, owner);
        var lines = await engine.UnpackAsync(_files, entry, data, _warnings, token);
        lines.AddRange(SourceSettings.OptionsOf(engine, facts, _options));
        if (!request.ReplaceSource)
            lines.AddRange(engine.Isolation.Select(option => option.TrimStart('-')));
        RestoreFiles.Write(Path.Combine(data, RestoredServer.OptionFile), string.Join('\n', lines) + "\n", owner);
        RestoreMarkers.Write(data, request.ReplaceSource ? null : facts.Name, owner);
        ServerIdentity.Record(data, facts, owner);
    }

    /// <returns>The last transaction that the server applied, or null.</returns>
    private async Task<StagedTransaction?> RecoverAsync(
        RestoredDatabase restored,
        ReplaySelection selection,
        CancellationToken token
    )
    {
        var (isCopy, hasLog) = (!request.ReplaceSource, selection.Runs.Count > 0);
        var statements = engine.FinalStatements(isCopy);
        if (!hasLog && statements is null)
            return null;

        StagedTransaction? last = null;
        var directory = Path.GetDirectoryName(restored.Folder)!;
        var options = BinlogReplay.ServerOptions(engine, directory, selection);
        await using var server = await RestoredServer.StartAsync(
            engine,
            restored,
            hasLog ? (directory, options) : null,
            token
        );
        if (hasLog)
        {
            var reported = await engine.ReadBasePositionAsync(restored.Folder, server.Client, token);
            var replay = new BinlogReplay(
                engine,
                server.Client,
                _log,
                selection,
                ExactPosition(restored.Base, reported)
            );
            last = await replay.RunAsync(isCopy, _warnings, token);
        }

        await server.StopAsync(statements, token);
        return last;
    }

    private static BinlogPosition ExactPosition(DatabaseSnapshot backup, string[]? reported)
    {
        var (start, stop) = (BinlogFacts.StartOf(backup)!, BinlogFacts.StopOf(backup));
        if (start == stop)
            return start;
        if (stop is not null && reported is [var file, var at, ..] && BinlogPosition.ParseOffset(at) is { } offset)
        {
            // A clone reports its last InnoDB commit, which may be older than the backup.
            var exact = new BinlogPosition(Path.GetFileName(file), "", offset);
            if (BinlogPosition.NumberOf(file) >= 0 && !stop.IsBefore(exact))
                return exact.IsBefore(start) ? start : exact;
        }

        throw DatabaseErrors.Damaged(backup, $"it has no binary log position between {start} and {stop}");
    }
}
