using Holdfast.Protection.Coverage;
using Holdfast.Protection.Machines;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Chunking;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Backups;

/// <summary>A whole backup: lock, commands before and after, parent, trees, and the snapshot as its last act.</summary>
/// <param name="vault">Opened; its index is loaded here.</param>
/// <param name="time">The clock.</param>
public sealed class SnapshotBackup(VaultRepository vault, TimeProvider time)
{
    private TreeBackup? _backup;

    /// <summary>Gets how far it is.</summary>
    public BackupProgress Progress => _backup?.Meter.Read() ?? new();

    /// <summary>Gets what a machine backup found.</summary>
    public MachineDescription? Machine { get; private set; }

    /// <summary>Backs up, and returns the snapshot (not saved with a dry run; the parent if it was skipped) with what was counted.</summary>
    /// <exception cref="HoldfastException"><c>backup.*</c>, <c>lock.*</c>, <c>snapshot.*</c>, <c>hook.failed</c>, or what the vault says.</exception>
    public Task<(Snapshot Snapshot, BackupResult Result)> RunAsync(SnapshotRequest request, CancellationToken cancellationToken) =>
        GuardedBackup.RunAsync(vault, request.Hooks, time, (held, going) => RunLockedAsync(request, held, going), static done => !done.Snapshot.Facts.IsIncomplete, cancellationToken);

    private async Task<(Snapshot Snapshot, BackupResult Result)> RunLockedAsync(SnapshotRequest request, VaultLock held, CancellationToken cancellationToken)
    {
        var begun = time.GetLocalNow();
        await using var machine = request.Machine is { } options ? await HeldMachine.TakeAsync(options, request.Trees.Filter, time, cancellationToken) : null;
        if (machine is not null)
        {
            Machine = machine.Description;
            var filter = request.Trees.Filter with { Excludes = new([.. machine.Excludes, .. request.Trees.Filter.Excludes.Texts, .. machine.SecretExcludes]) };
            request = request with { Trees = request.Trees with { Sources = machine.Sources, Filter = filter, OnIssue = machine.WithOwnPaths(request.Trees.OnIssue) }, Facts = machine.Label(request.Facts) };
        }

        var paths = request.Stream is null
            ? request.Trees.Sources.Select(source => BytePaths.Absolute(source.Path)).ToList()
            : ["/" + request.StreamName.TrimStart('/')];
        if (machine is not null) paths.Sort(StringComparer.Ordinal);
        var snapshots = request.Stream is null ? await SnapshotFiles.ListAsync(vault, (_, _) => { }, cancellationToken) : [];
        var earlier = snapshots.Where(other => other.Time <= (request.Time ?? begun) && other.Hostname == request.Host).ToList();
        var parent = request.Force || request.Stream is not null ? null
            : request.Parent is { } name ? SnapshotChoice.Parse(name).Find(snapshots, SnapshotFilter.All)
            : LatestOf(earlier, paths);
        var trees = request.Trees with { Sources = [.. request.Trees.Sources.Select(source => source.FollowTrailingSlash())] };
        // A dry run must not put a server into backup mode, and a safety copy must keep every file as it is.
        if (!request.DryRun && !request.Facts.IsSafetyCopy) trees = trees with { Databases = new(time) { MayOmitMembers = machine is not null } };

        IBlobSink sink = request.DryRun ? new RehearsalSink(vault) : vault;
        var backup = _backup = new TreeBackup(vault, sink, new Chunker(vault.Config.ChunkerPolynomial), time);
        var result = request.Stream is { } stream
            ? await backup.RunAsync(stream, request.StreamName, request.Trees, cancellationToken)
            : await backup.RunAsync(trees with { Parent = parent?.Tree, ParentBegan = parent?.Began }, cancellationToken);

        var snapshot = NewSnapshot.Of(request.Time ?? begun, result.Tree, parent) with
        {
            Paths = paths,
            Hostname = request.Host,
            Excludes = request.Excludes,
            Tags = request.Tags,
            Summary = result.Counts.ToSummary(begun, time.GetLocalNow()),
            Facts = request.Facts with
            {
                Type = parent is null ? SnapshotType.Full : SnapshotType.Incremental, DeltaBytes = result.Counts.AddedBytes, UsedBytes = result.Counts.ProcessedBytes,
            },
        };
        var findings = request.Stream is not null && result.Counts.ProcessedBytes == 0 && !request.AllowEmpty
            ? [new SourceFinding(paths[0], "is empty: the input had no data", IsMissed: true)]
            : await SourceAudit.RunAsync(vault, result, earlier, request.AllowEmpty, cancellationToken);
        if (machine is not null) findings = [.. findings.Where(finding => !machine.Explains(finding))];
        foreach (var finding in findings) request.OnFinding?.Invoke(finding);
        snapshot = SourceAudit.Mark(snapshot, result, findings);
        if (request.SkipIfUnchanged && parent is not null && UnchangedSnapshot.CanBeOmitted(snapshot, parent)) result = result with { IsSkipped = true };
        if (request.DryRun) return (snapshot, result);
        await held.EnsureHeldAsync(cancellationToken);
        return result.IsSkipped ? (parent!, result) : (await SnapshotFiles.SaveAsync(vault, snapshot, cancellationToken), result);
    }

    // A snapshot that missed everything would make the next backup read every file again.
    private static Snapshot? LatestOf(List<Snapshot> snapshots, List<string> paths)
    {
        var recorded = paths.Select(ByteText.ToRecorded).Order(StringComparer.Ordinal).ToList();
        return snapshots.FindLast(snapshot =>
            paths.Except(snapshot.Facts.MissedSources).Any() && snapshot.Paths.Order(StringComparer.Ordinal).SequenceEqual(recorded));
    }
}
