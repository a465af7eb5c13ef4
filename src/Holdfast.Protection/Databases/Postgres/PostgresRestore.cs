using Holdfast.Protection.Databases.Postgres.Replicated;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>Restores a data directory that recovers to a target when a server starts on it.</summary>
internal sealed class PostgresRestore(PostgresOptions options, DatabaseRestoreRequest request)
{
    private readonly string _folder = RealPath.Of(request.Folder);
    private readonly List<string> _warnings = [];

    /// <summary>Gets where the files are written. Settings and messages name the final directory.</summary>
    private string Output => request.Deferred?.Root ?? _folder;

    private string OwnFolder => Path.Combine(Output, DataFolderFilter.OwnFolder);

    public async Task<RestoredDatabase> RunAsync(CancellationToken cancellationToken)
    {
        RestoreFiles.RequireEmpty(_folder);
        if (Directory.Exists(Path.Combine(_folder, RestoreFiles.LostAndFound)))
            _warnings.Add(
                $"'{_folder}' contains lost+found. The server runs there, but pg_basebackup and pg_rewind fail on it. "
                    + "To use them, restore into a directory below."
            );
        var (chain, plan) = await PostgresChainReader.PlanAsync(request, cancellationToken);
        return await RunAsync(chain, plan, cancellationToken);
    }

    public async Task<RestoredDatabase> RunAsync(PostgresChain chain, PostgresRestorePlan plan, CancellationToken cancellationToken)
    {
        var reused = CheckReusedTimelines(chain, plan);
        var next = Math.Max(TimelineReservation.NextTimeline(request.Chain), CheckSpool(chain, plan) + 1);
        var layout = new RestoreLayout(request, plan.Snapshot, _folder, _warnings);
        var bytes = await layout.PlanAsync(cancellationToken)
            + (request.FetchCommand is null ? plan.Log.Sum(file => (long)file.Node.Size) : 0);
        var configuration = await RestoredConfiguration.ReadAsync(request.Vault, plan.Snapshot, _warnings, cancellationToken);
        if (request.ReplaceSource) configuration.CheckReplacement();
        else configuration.IsolateCopy();
        if (request.ReplaceSource && !request.IsInPlace && MemberDirectory.TimelineOf(plan.Snapshot) > 0)
            _warnings.Add("The source was a replicated role. The backup lacks that role's parameters, pg-hba and archive settings.");

        var major = string.Concat(plan.Snapshot.Facts.Version.TakeWhile(char.IsAsciiDigit));
        var isContainer = ContainerOrigin.Has(plan.Snapshot);
        var programs = isContainer ? null : PostgresPrograms.TryFind(major, options.Programs);
        var restored = PostgresInstructions.AddTo(
            new(Path.GetFullPath(request.Folder), plan.Snapshot, request.Target, [.. plan.Log.Select(file => file.Node.Name)], new Dictionary<string, string>(), bytes)
            {
                Timeline = plan.Timeline.Timeline,
                Warnings = _warnings,
                ReusedTimelines = reused,
                OutsideDirectories = [.. layout.SourceTablespaces],
            },
            programs, layout.Owner, configuration, request.ReplaceSource);
        restored = ContainerOrigin.Explain(restored, layout.Owner);
        if (request.DryRun) return restored;

        request.Meter?.SetTotal(bytes);
        var wal = new WalStaging(request, plan, Output, layout.Owner);
        var scan = await StageWalAsync(wal, layout, cancellationToken);
        await layout.WriteAsync(Output, cancellationToken);
        if (!request.ReplaceSource)
            RestoreFiles.Write(CopyMarker.PathIn(Output), plan.Snapshot.Facts.Name, layout.Owner);
        else if (!request.IsInPlace)
            next = await ReserveAsync(chain, plan, next, cancellationToken);
        wal.SetNextTimeline(next);

        var settings = await wal.SettingsAsync(scan, programs, cancellationToken);
        var limits = RecoveryLimits.Combine(await ControlDataAsync(layout, programs, cancellationToken), scan.Limits);
        configuration.RaiseLimits(limits);
        if (!isContainer) configuration.CheckCertificates(_folder, layout.SkippedLinks, Output);
        configuration.Write(Output, settings, layout.Owner);
        RestoreFiles.Write(Path.Combine(Output, "recovery.signal"), "", layout.Owner);

        if (request.Deferred is null) await layout.CommitAsync(cancellationToken);
        else await layout.WriteControlFileAsync(Output, cancellationToken);
        var logUntil = plan.Log.Select(file => file.WrittenAt).Append(plan.Base.StopTime).Max();
        var promotion = new Promotion(next, scan.LastCommit?.Position ?? plan.Base.Start, scan.FirstLateCommit);
        restored = restored with
        {
            Tablespaces = [.. layout.Tablespaces],
            End = new(scan.LastCommit?.Time, logUntil, promotion),
        };
        return restored with { Settings = settings, Limits = limits, LastRecord = plan.Target is RecoveryTarget.End ? scan.LastRecord : null };
    }

    private List<ReusedTimeline> CheckReusedTimelines(PostgresChain chain, PostgresRestorePlan plan)
    {
        List<ReusedTimeline> reused = [];
        foreach (var reuse in chain.Reused.Where(reuse => reuse.Time >= plan.Base.StopTime && plan.Timeline.Covers(reuse.Timeline, default)))
        {
            if (request.FetchCommand is not null)
                throw new HoldfastException(ErrorKind.Conflict, TimelineSelector.Diverged, reuse.Description, "Restore without --on-demand.",
                    details: new(ReusedTimelines: [reuse.Summary]));
            _warnings.Add(reuse.Description);
            reused.Add(reuse.Summary);
        }

        return reused;
    }

    /// <summary>Warns of WAL on this machine that the vault lacks.</summary>
    /// <returns>The highest timeline in the spool.</returns>
    private uint CheckSpool(PostgresChain chain, PostgresRestorePlan plan)
    {
        if (chain.Bases[^1].Snapshot.Facts.Detail(ArchiveHealth.SpoolFact) is not { } spool) return 0;
        try
        {
            var names = new WalSpool(spool).List();
            if (request.Target is RecoveryTarget.End
                && names.Any(name => WalSegment.TryParse(name, plan.Base.SegmentBytes) is { } segment && !chain.Segments.ContainsKey(segment)))
            {
                _warnings.Add($"The spool '{spool}' has WAL that is not in the vault. To include it, run 'holdfast database log' first.");
            }

            return names.Max(WalFiles.HistoryOf) ?? 0;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            _warnings.Add($"The spool '{spool}' cannot be read. It may have WAL that is not in the vault.");
            return 0;
        }
    }

    /// <summary>The WAL comes first because it can still refuse the restore, which leaves the target empty.</summary>
    private async Task<WalScan> StageWalAsync(WalStaging wal, RestoreLayout layout, CancellationToken cancellationToken)
    {
        StoredFiles.MakeFolder(Output, layout.Owner);
        StoredFiles.MakeFolderWithin(OwnFolder, layout.Owner);
        try
        {
            var scan = await wal.WriteAsync(cancellationToken);
            if (scan.BrokenAfter is { } broken)
            {
                throw new HoldfastException(
                    ErrorKind.Conflict, "database.wal-broken",
                    $"The WAL after {broken} is damaged or comes from another server. Recovery would stop there.",
                    $"Choose a later base backup, or restore up to that point with --target-lsn {broken}.");
            }

            scan.NewTablespaces.ForEach(layout.RequireSafe);
            foreach (var location in scan.NewTablespaces)
            {
                StoredFiles.MakeFolder(RealPath.Of(location), layout.Owner);
                _warnings.Add($"Recovery creates a tablespace at its original location, '{location}'.");
            }

            return scan;
        }
        catch
        {
            Directory.Delete(OwnFolder, recursive: true);
            throw;
        }
    }

    private async Task<uint> ReserveAsync(PostgresChain chain, PostgresRestorePlan plan, uint next, CancellationToken cancellationToken)
    {
        try
        {
            var folder = RealPath.Of(request.FinalFolder ?? _folder);
            return await TimelineReservation.ReserveAsync(
                request.Vault, chain, plan, next, folder, options.Time, cancellationToken);
        }
        catch (HoldfastException error)
        {
            // A full or read-only vault must not prevent a recovery.
            _warnings.Add($"Timeline {next} could not be reserved in the vault, so another restore may take the same number: {error.Message}");
            return next;
        }
    }

    private async Task<string> ControlDataAsync(RestoreLayout layout, string? programs, CancellationToken cancellationToken)
    {
        if (programs is null) return "";
        // The owner cannot reach the backing directory of an instant restore.
        var directory = request.Deferred is null ? Path.Combine(OwnFolder, "control") : Directory.CreateTempSubdirectory("holdfast-").FullName;
        try
        {
            StoredFiles.MakeFolderWithin(directory, layout.Owner);
            await layout.WriteControlFileAsync(directory, cancellationToken);
            var (exit, output, error) = await DatabaseProgram.TryAsync(
                layout.Owner, Path.Combine(programs, "pg_controldata"), ["-D", directory], cancellationToken);
            if (exit != 0) _warnings.Add($"The database user cannot read the restored directory: {DatabaseProgram.LastLines(error)}");
            return output;
        }
        finally
        {
            if (Directory.Exists(directory)) Directory.Delete(directory, recursive: true);
        }
    }
}
