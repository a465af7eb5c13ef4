using Holdfast.Protection.Native;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases.Postgres.Replicated;

/// <summary>Restores the data directory of a replicated role's member.</summary>
/// <param name="options">The programs and the clock.</param>
/// <param name="request">The backups, the target and the empty directory.</param>
public sealed class MemberSeed(PostgresOptions options, DatabaseRestoreRequest request)
{
    private readonly string _folder = RealPath.Of(request.Folder);

    /// <summary>Checks, without writing, that the target can be restored into a role.</summary>
    /// <exception cref="HoldfastException">As a restore, <c>database.engine-unknown</c> and <c>database.has-tablespaces</c>.</exception>
    public async Task<PostgresRestorePlan> PlanAsync(CancellationToken cancellationToken)
    {
        if (request.Chain[0].Facts is { Engine: not PostgresEngine.EngineName } other)
        {
            throw new HoldfastException(
                ErrorKind.Invalid,
                "database.engine-unknown",
                $"'{other.Name}' is a {other.Engine} database, and a replicated role needs PostgreSQL.",
                "Restore it into a directory with 'holdfast database restore'."
            );
        }

        var (_, plan) = await PostgresChainReader.PlanAsync(request, cancellationToken);
        return plan.Snapshot.Snapshot.Paths.Any(path => path.StartsWith("/tablespace-", StringComparison.Ordinal))
            ? throw new HoldfastException(
                ErrorKind.Conflict,
                "database.has-tablespaces",
                $"'{plan.Snapshot.Facts.Name}' has tablespaces, which cannot be restored into a member.",
                "Restore it into a directory with 'holdfast database restore'."
            )
            : plan;
    }

    /// <summary>Restores a first primary: recovers it on a private socket and shuts it down.</summary>
    /// <returns>The restore, with the point that the server reached.</returns>
    public async Task<RestoredDatabase> RestorePrimaryAsync(CancellationToken cancellationToken)
    {
        await PlanAsync(cancellationToken);
        var engine = new PostgresEngine(options);
        var restored = await engine.RestoreAsync(request, cancellationToken);
        var auto = Path.Combine(_folder, "postgresql.auto.conf");
        var settings = ByteText.Decode(await File.ReadAllBytesAsync(auto, cancellationToken));
        await using (var server = await engine.StartTemporaryAsync(restored, cancellationToken))
            restored = restored with { ReachedPoint = server.ReachedPoint };
        if (ControlHeader.TryRead(_folder) is not { IsShutDown: true })
        {
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "database.recovery-failed",
                $"The restored server of '{options.Name}' did not shut down cleanly.",
                "Check the free space and retry."
            );
        }

        // The role sets its own archiving. A copy's subscriptions stay off.
        var kept = RecoverySettings
            .WithoutRecovery(settings)
            .Split('\n')
            .Where(line => ConfigLine.Parse(line)?.Name is not ("archive_mode" or "synchronous_standby_names"));
        RestoreFiles.Write(auto, string.Join('\n', kept), FileOwner.Of(_folder));
        Directory.Delete(Path.Combine(_folder, WalStaging.Staged), recursive: true);
        await Tool.RunAsync("sync", ["-f", _folder], cancellationToken); // The temporary server runs without fsync.
        return restored;
    }

    /// <summary>Whether a standby restored from the chain can continue by streaming from a position.</summary>
    /// <param name="chain">The database's snapshots.</param>
    /// <param name="timeline">The primary's timeline. WAL of an earlier one may go past the promotion.</param>
    /// <param name="position">The position from which the primary keeps its WAL.</param>
    public static bool Reaches(IEnumerable<DatabaseSnapshot> chain, uint timeline, Lsn position) =>
        chain.Any(entry =>
            PostgresLog.TrySegmentBytes(entry.Facts, out var bytes)
            && PostgresLog
                .SegmentsOf(entry)
                .Any(segment => segment.Timeline == timeline && segment.Number + 1 >= position.SegmentNumber(bytes))
        );

    /// <summary>Restores a standby: a base backup with its label, and all later WAL in pg_wal.</summary>
    /// <returns>The warnings of the restore.</returns>
    public async Task<IReadOnlyList<string>> RestoreStandbyAsync(CancellationToken cancellationToken)
    {
        var plan = await PlanAsync(cancellationToken);
        List<string> warnings = [];
        var layout = new RestoreLayout(request, plan.Snapshot, _folder, warnings);
        await layout.PlanAsync(cancellationToken);
        await layout.WriteAsync(_folder, cancellationToken);
        var files = new StoredFiles(request.Source, request.Meter);
        var wal = plan.Log.Select(file => (file.Node, Path: Path.Combine(_folder, "pg_wal", file.Node.Name)));
        await files.LayDownAsync([.. wal.Where(file => !File.Exists(file.Path))], layout.Owner, cancellationToken);

        if (plan.Snapshot.Facts.Detail(CopyMarker.Fact) is { } source)
        {
            StoredFiles.MakeFolderWithin(Path.GetDirectoryName(CopyMarker.PathIn(_folder))!, layout.Owner);
            RestoreFiles.Write(CopyMarker.PathIn(_folder), source, layout.Owner);
        }

        await layout.CommitAsync(cancellationToken);
        return warnings;
    }
}
