using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>Puts the WAL for a recovery into the restored data directory and builds the settings that read it.</summary>
internal sealed class WalStaging(
    DatabaseRestoreRequest request,
    PostgresRestorePlan plan,
    string folder,
    FileOwner owner
)
{
    // Relative to the data directory. With an absolute path, moving the directory would look like the end of the WAL.
    public const string Staged = DataFolderFilter.OwnFolder + "/wal";
    public const string ScannedList = "scanned";
    private const int FilesAtOnce = 8;
    private const int BatchesAhead = 2;

    /// <summary>Scans all WAL of the plan and writes it, except segments that the server fetches on demand.</summary>
    public async Task<WalScan> WriteAsync(CancellationToken cancellationToken)
    {
        StoredFiles.MakeFolderWithin(PathOf(""), owner);
        var files = new StoredFiles(request.Source, request.Meter);
        var scan = new WalScan(plan.Base, plan.Target);
        var reader = new WalRecordReader(scan.Add);
        var buffer = GC.AllocateUninitializedArray<byte>((int)plan.Base.SegmentBytes);
        // With --on-demand, the target may have room for only a few segments.
        var batches = plan.Log.Select(file => file.Node).Chunk(request.FetchCommand is null ? FilesAtOnce : 1);
        await foreach (var batch in ReadAhead.SelectAsync(batches, BatchesAhead, StageAsync, cancellationToken))
        {
            foreach (var name in batch.Select(node => node.Name).Where(WalSegment.IsName))
            {
                cancellationToken.ThrowIfCancellationRequested();
                using var segment = File.OpenRead(PathOf(name));
                reader.Read(buffer.AsSpan(0, segment.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false)));
                if (request.FetchCommand is not null)
                    File.Delete(PathOf(name));
            }
        }

        if (request.FetchCommand is not null)
            RestoreFiles.Write(
                PathOf(ScannedList),
                string.Concat(plan.Log.Select(file => file.Node.Name + "\n")),
                owner
            );
        return scan;

        async Task<Node[]> StageAsync(Node[] batch, CancellationToken token)
        {
            await files.LayDownAsync([.. batch.Select(node => (node, PathOf(node.Name)))], owner, token);
            return batch;
        }
    }

    /// <summary>PostgreSQL takes the first number above the recovered timeline that has no history file.</summary>
    public void SetNextTimeline(uint timeline)
    {
        for (var taken = plan.Timeline.Timeline + 1; taken < timeline; taken++)
            RestoreFiles.Write(PathOf(WalFiles.HistoryName(taken)), "# This timeline number is taken.\n", owner);
    }

    public async Task<IReadOnlyDictionary<string, string>> SettingsAsync(
        WalScan scan,
        string? programs,
        CancellationToken cancellationToken
    )
    {
        // A copy fetches only WAL that was scanned: later WAL could create a tablespace in the source's directory.
        var otherwise =
            request.FetchCommand is not { } fetch ? "exit 1"
            : request.ReplaceSource ? fetch
            : $"grep -qxF %f {Staged}/{ScannedList} && {fetch}";
        // A hard link avoids two passes through FUSE. PostgreSQL does not write to a restored segment during recovery.
        var copy = request.Deferred is null ? "cp" : "ln -f";
        // Exit codes up to 125 mean "end of WAL", which a failed copy is not.
        var command = $"if test -f {Staged}/%f; then {copy} {Staged}/%f \"%p\" || exit 255; else {otherwise}; fi";
        var target = BeforeIrreversibleChange(scan)
            ?? (await IsEndOfWalAsync(scan, programs, cancellationToken) ? RecoveryTarget.Latest : plan.Target);
        return RecoverySettings.For(target, plan.Timeline.Timeline, command, $"rm -rf {Staged}", request.Pause);
    }

    /// <summary>PostgreSQL replays up to the first commit after a target time. This position has the same commits.</summary>
    private RecoveryTarget.Place? BeforeIrreversibleChange(WalScan scan) =>
        plan.Target is RecoveryTarget.Moment && scan.IrreversibleChange is { } position
            ? new(position.ToString()) { IsExclusive = true }
            : null;

    /// <summary>PostgreSQL rejects a target time with no commit after it. The end of the WAL is that target.</summary>
    private async Task<bool> IsEndOfWalAsync(WalScan scan, string? programs, CancellationToken cancellationToken)
    {
        if (plan.Target is not RecoveryTarget.Moment moment || request.FetchCommand is not null || scan.ReachedTarget)
            return false;
        // The owner cannot reach these files, and pg_waldump must not run as root.
        if (request.Deferred is not null || ContainerOrigin.Has(plan.Snapshot))
            return scan.LastRecord is not null;
        if (programs is null)
            return false;
        var late = plan
            .Log.Where(file => WalSegment.IsName(file.Node.Name) && file.WrittenAt > moment.Time)
            .Select(file => PathOf(file.Node.Name));
        return await CommitTimes.AnyAfterAsync(programs, owner, [.. late], moment.Time, cancellationToken) == false;
    }

    private string PathOf(string name) => Path.Combine(folder, Staged, name);
}
