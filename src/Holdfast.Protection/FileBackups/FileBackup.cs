using Holdfast.Protection.Backups;
using Holdfast.Protection.Coverage;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Scanning;
using Holdfast.Protection.Volumes;
using Holdfast.Protection.VolumeSnapshots;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Chunking;
using Holdfast.Vault.Keeping;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Protection.FileBackups;

/// <summary>
/// The file backup of the command, the job and the fleet client: hooks, lock, volume snapshots, database guard, walk,
/// checkpoints, audit and the snapshot record (ADR 134).
/// </summary>
public sealed class FileBackup(VaultRepository vault, TimeProvider time)
{
    private TreeBackup? _walk;

    public BackupProgress Progress => _walk?.Meter.Read() ?? new();

    /// <summary>Locks the vault, loads its index and backs up.</summary>
    /// <exception cref="HoldfastException">An error of the sources, the pre-command or the vault.</exception>
    public Task<FileBackupOutcome> RunAsync(FileBackupRequest request, CancellationToken cancellationToken)
    {
        return request.Hooks.RunLockedAsync(vault, ListAndSaveAsync, IsComplete, time, cancellationToken);

        async Task<FileBackupOutcome> ListAndSaveAsync(VaultLock held, CancellationToken token)
        {
            var snapshots = request.Stream is null ? await SnapshotFiles.ListAsync(vault, (_, _) => { }, token) : [];
            return await SaveAsync(request, held, snapshots, token);
        }
    }

    /// <summary>Backs up for a caller that holds the lock, and has listed the snapshots and loaded the index.</summary>
    public Task<FileBackupOutcome> RunAsync(
        FileBackupRequest request,
        VaultLock held,
        IReadOnlyList<Snapshot> snapshots,
        CancellationToken token
    ) => request.Hooks.RunAsync(() => SaveAsync(request, held, snapshots, token), IsComplete, token);

    private static bool IsComplete(FileBackupOutcome outcome) => !outcome.Snapshot.Facts.IsIncomplete;

    private async Task<FileBackupOutcome> SaveAsync(
        FileBackupRequest request,
        VaultLock held,
        IReadOnlyList<Snapshot> snapshots,
        CancellationToken token
    )
    {
        try
        {
            return await SaveOnceAsync(request, held, snapshots, token);
        }
        catch (HoldfastException full)
            when (full.Code == ThinPool.FullCode
                && (request.Machine?.Source ?? request.VolumeSnapshots?.Source) == TreeSource.Auto
            )
        {
            request.VolumeSnapshots?.Log($"reading live files: {full.Message}");
            await vault.FlushAsync(token);
            var live = request with
            {
                Machine = request.Machine is { } machine ? machine with { Source = TreeSource.Live } : null,
                VolumeSnapshots = request.VolumeSnapshots is { } own ? own with { Source = TreeSource.Live } : null,
                Trees = request.Trees with { Scan = null },
            };
            return await SaveOnceAsync(live, held, snapshots, token);
        }
    }

    private async Task<FileBackupOutcome> SaveOnceAsync(
        FileBackupRequest request,
        VaultLock held,
        IReadOnlyList<Snapshot> snapshots,
        CancellationToken token
    )
    {
        var cache = FindIndexCacheToExclude(request);
        if (cache is not null)
        {
            var filter = request.Trees.Filter.Excluding([OtherVolumes.PatternOf(cache)]);
            request = request with { Trees = request.Trees with { Filter = filter, Scan = null } };
        }

        if (request.SqlServer is { } staging)
            await staging.StageAsync(token);

        // Before the volume snapshots, because the next backup reads again whatever changed after this time.
        var started = Now(request);
        var readSince = request.Trees.Resume?.Began ?? started;
        await using var sources = await HeldSources.TakeAsync(request, time, token);

        // A disk that moves to another node must not wait for the readers.
        await using var drop = token.Register(() => _ = sources.Trees?.DropAsync());
        var parents = ParentSnapshots.Choose(request, sources.Paths, snapshots, started);
        var audit = request is { Stream: null, Facts.IsSafetyCopy: false }
            ? new DropoutAudit(vault, request, parents.Earlier)
            : null;
        var result = await ThinPool.WhileRoomAsync(
            sources.Trees?.ThinPools ?? [],
            going => WalkAsync(request, sources, parents, readSince, going),
            time,
            token
        );
        var findings = await AuditAsync(request, sources, parents, result, token);
        if (audit is not null && result.Coverage is { } coverage)
        {
            var missed = findings.Where(finding => finding.IsMissed).Select(finding => finding.Path).ToList();
            var (mounts, dropouts) = await audit.RunAsync(coverage, missed, token);
            request = request with { Facts = request.Facts with { Mounts = mounts, Dropouts = dropouts } };
            findings.AddRange(dropouts.Where(dropout => dropout.IsMount).Select(SourceFinding.Unmounted));
            coverage.StaysOnOneFileSystem = audit.StaysOnOneFileSystem;
        }

        var snapshot = NewSnapshot.Of(request.Time ?? started, result.Tree, parents.Latest) with
        {
            Paths = sources.Paths,
            Hostname = request.Host,
            Excludes = request.Excludes,
            Tags = request.Tags,
            Summary = result.Counts.ToSummary(readSince, Now(request)),
            Facts = (sources.Machine?.Label(request.Facts) ?? request.Facts) with
            {
                Type = parents.Latest is null ? SnapshotType.Full : SnapshotType.Incremental,
                DeltaBytes = result.Counts.AddedBytes,
                UsedBytes = result.Counts.ProcessedBytes,
            },
        };
        snapshot = SourceAudit.Mark(snapshot, result, findings);
        var judges = request.DetectsSuspectChange && vault.Compresses;
        snapshot = SuspectSnapshots.Mark(snapshot, parents.Earlier, judges, request.AcceptsChange);
        if (request.SkipIfUnchanged && parents.Latest is { } parent && UnchangedSnapshot.CanBeOmitted(snapshot, parent))
        {
            await held.EnsureHeldAsync(token);
            (snapshot, result) = (request.DryRun ? snapshot : parent, result with { IsSkipped = true });
        }
        else if (!request.DryRun)
        {
            var recorder = request.Participant?.CreateRecorder(sources, result) ?? new();
            snapshot = await recorder.WriteAsync(vault, held, snapshot, token);
            if (!snapshot.Facts.IsIncomplete)
                request.SqlServer?.DeleteSuperseded();
        }

        return new(snapshot, result)
        {
            Findings = findings,
            Machine = sources.Machine?.Description,
            ExcludedIndexCache = cache,
        };
    }

    // It grows with the vault, and each merge rewrites it. So it is saved only if it is a source itself.
    private string? FindIndexCacheToExclude(FileBackupRequest request)
    {
        if (vault.IndexCacheDirectory is not { } cache)
            return null;
        var paths = request.Trees.Sources.Select(source => BytePaths.Absolute(source.Path));
        string[] roots = request.Machine is null ? [.. paths] : ["/"];
        var isNamed = roots.Any(root => PathParts.IsIn(root, cache));
        return !isNamed && roots.Any(root => PathParts.IsIn(cache, root)) ? cache : null;
    }

    private async Task<BackupResult> WalkAsync(
        FileBackupRequest request,
        HeldSources sources,
        ParentSnapshots parents,
        DateTimeOffset readSince,
        CancellationToken token
    )
    {
        var trees = request.Trees;
        vault.ConfirmPacks(
            text => trees.OnIssue?.Invoke(new("/", FileIssueKind.ContentMissing, text)),
            time,
            onlyAfterDamage: parents.Latest is not null
        );
        var databases = (trees.Databases ?? new(time)) with { MayOmitMembers = sources.Machine is not null };
        var walk = trees with
        {
            Sources = sources.Sources,
            Filter = sources.Filter,
            Prepared = request.Participant is { } other ? await other.PrepareAsync(sources, parents, token) : null,
            // A dry run must not put a server into backup mode, and a safety copy must keep every file as it is.
            Databases = request.DryRun || request.Facts.IsSafetyCopy ? null : databases,
            OnIssue = issue =>
                trees.OnIssue?.Invoke(issue with { Path = HeldSources.OwnPathOf(issue.Path, sources.Sources) }),
            OnCheckpoint = (checkpoint, stop) =>
                trees.OnCheckpoint?.Invoke(checkpoint with { Began = readSince }, stop) ?? default,
        };
        IBlobSink sink = request.DryRun ? new RehearsalSink(vault) : vault;
        _walk = new(vault, sink, new Chunker(vault.Config.ChunkerPolynomial), time);
        return request.Stream is { } stream
            ? await _walk.RunAsync(stream, request.StreamName, walk, token)
            : await _walk.RunAsync(parents.ApplyTo(walk), token);
    }

    private async Task<List<SourceFinding>> AuditAsync(
        FileBackupRequest request,
        HeldSources sources,
        ParentSnapshots parents,
        BackupResult result,
        CancellationToken token
    )
    {
        if (request.Stream is not null)
            return await AuditStreamAsync(request, sources.Paths[0], result.Counts.ProcessedBytes, token);
        var found = await SourceAudit.RunAsync(vault, result, parents.Earlier, request.AllowEmpty, token);
        var missing = request.MissingPaths.Select(PathParts.Clean).Select(SourceFinding.Missing);
        if (sources.Machine is not { } machine)
            return [.. missing, .. found];
        var node = machine.Label(request.Facts).Node;
        var earlier = parents.Earlier.Where(snapshot => snapshot.Facts.IsMachine && snapshot.Facts.Node == node);
        var absent = machine.FindAbsent(earlier, sources.Filter, request.AllowEmpty);
        return [.. missing, .. absent, .. found.Where(finding => !machine.Explains(finding))];
    }

    private async Task<List<SourceFinding>> AuditStreamAsync(
        FileBackupRequest request,
        string path,
        long bytes,
        CancellationToken token
    )
    {
        if (DumpSize.FindShortfall(bytes, request.MinimumStreamBytes) is { } shortfall)
            return [new(path, shortfall, IsMissed: true) { Advice = "Check the dump, or lower --min-size" }];
        if (bytes == 0)
            return request.AllowEmpty ? [] : [new(path, "is empty: the input had no data", IsMissed: true)];
        var last = (await SnapshotFiles.ListAsync(vault, (_, _) => { }, token))
            .Where(one => one.Hostname == request.Host && one.Paths.Contains(path) && !one.Facts.IsIncomplete)
            .MaxBy(one => one.Time);
        return DumpSize.FindShrinkage(bytes, last?.Facts.UsedBytes) is { } shrinkage
            ? [new(path, shrinkage, IsMissed: false)]
            : [];
    }

    private DateTimeOffset Now(FileBackupRequest request) =>
        TimeZoneInfo.ConvertTime(time.GetUtcNow(), request.Trees.Zone);
}
