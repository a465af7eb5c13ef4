using System.Globalization;
using System.Text;
using Holdfast.Protection.Backups;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;

namespace Holdfast.Protection.Databases.Postgres.Replicated;

/// <summary>The result of a member's WAL backup.</summary>
/// <param name="Stored">What was stored; null if the vault already had everything.</param>
/// <param name="SystemId">The database's system identifier.</param>
/// <param name="LastSegment">The name of the last segment that the newest base backup can reach, or null.</param>
/// <param name="EarlierGap">The names of the first and last segment that are missing before that base backup.</param>
public sealed record MemberWalResult(
    DatabaseBackupResult? Stored,
    string SystemId,
    string? LastSegment,
    (string First, string Last)? EarlierGap
);

/// <summary>
/// Stores the WAL of a member's history that the vault lacks. It removes nothing: other vaults may need the same files.
/// </summary>
public sealed class MemberWalBackup(VaultRepository vault, TimeProvider time, SnapshotRecorder? recorder = null)
{
    /// <exception cref="HoldfastException">
    /// As <see cref="PostgresLogBackup"/>, <c>database.is-copy</c> and <c>database.timeline-superseded</c>. If nothing
    /// is new, also <c>database.archive-failing</c> and <c>database.wal-missing</c>.
    /// </exception>
    public async Task<MemberWalResult> RunAsync(
        string name,
        MemberDirectory member,
        CancellationToken cancellationToken
    )
    {
        var control = ControlHeader.TryRead(member.Path)
            ?? throw new HoldfastException(
                ErrorKind.NotFound,
                "database.folder-missing",
                $"The data directory '{member.Path}' of '{name}' cannot be read.",
                "Run the WAL backup on a member, as root or as the database user."
            );
        if (CopyMarker.SourceOf(member.Path) == name)
            throw CopyMarker.Refusal(member.Path);
        await using var held = await VaultLock.ShareAsync(vault, time, cancellationToken);
        return await held.WhileHeldAsync(going => SaveAsync(name, member, control, held, going), cancellationToken);
    }

    private async Task<MemberWalResult> SaveAsync(
        string name,
        MemberDirectory member,
        ControlHeader control,
        VaultLock held,
        CancellationToken cancellationToken
    )
    {
        var log = new PostgresLogBackup(vault, time, recorder);
        var earlier = await log.ListAsync(name, cancellationToken);
        var chain = earlier.FindAll(entry => entry.Facts.Id == control.SystemId);
        var wal = Read(member, control);
        await RequireSameHistoryAsync(name, wal.History, chain, cancellationToken);
        var plan = MemberWalPlan.Of(wal, chain);
        var last = plan.Gap is null ? plan.Last?.Name(wal.SegmentBytes) : null;
        (string, string)? earlierGap = plan.EarlierGap is var (from, to)
            ? (from.Name(wal.SegmentBytes), to.Name(wal.SegmentBytes))
            : null;
        if (plan.Segments.Count == 0)
        {
            ArchiveHealth.RequireNoneOverdue(member.Path, time.GetUtcNow());
            return plan.Gap is { } gap ? throw WalGaps.Error(gap) : new(null, control.SystemId, last, earlierGap);
        }

        // A history without a segment of its timeline would become the newest timeline and could not be recovered.
        var timeline = plan.Segments[^1].Timeline;
        var known = chain.SelectMany(entry => entry.Facts.AllDetails("file"));
        List<string> paths =
        [
            .. from file in member.HistoryFilesOf(wal.History).Except(known)
            where WalFiles.HistoryOf(file) <= timeline
            select member.Wal.PathOf(file),
            .. from segment in plan.Segments
            select (wal.Spooled.Contains(segment) ? member.Spool : member.Wal).PathOf(segment.Name(wal.SegmentBytes)),
        ];
        var batch = new WalBatch(member.Spool, paths)
        {
            WrittenAt = WriteTimes(paths, wal),
            Details =
            [
                new(MemberDirectory.TimelineFact, timeline.ToString(CultureInfo.InvariantCulture)),
                new(MemberRetention.BaseFact, plan.Base?.Facts.Detail("start") ?? ""),
            ],
        };
        var stored = await log.StoreAsync(name, batch, earlier, held, cancellationToken);
        return new(stored with { Gap = plan.Gap }, control.SystemId, last, earlierGap);
    }

    // In this order: the archiver writes to the spool before it removes the .ready file.
    private static MemberWal Read(MemberDirectory member, ControlHeader control)
    {
        var isWaiting = ArchiveHealth.WaitingIn(member.Path).Any();
        var (spooled, live) = (member.Spool.List(), member.Wal.List());
        var bytes = live.Where(WalSegment.IsName)
            .Select(name => new FileInfo(member.Wal.PathOf(name)))
            .Last(file => file.Exists)
            .Length;
        var finished = isWaiting ? 0 : Math.Max(control.Checkpoint.SegmentNumber(bytes), 1) - 1;
        return new(member.ReadHistory(), bytes, Segments(spooled), Segments(live), finished);

        HashSet<WalSegment> Segments(IEnumerable<string> names) =>
            [.. names.Select(name => WalSegment.TryParse(name, bytes)).OfType<WalSegment>()];
    }

    /// <summary>
    /// The time of the last commit in each segment that another server may have written. The file's own time is when it
    /// arrived here, and a restore that trusted it would stop before its target.
    /// </summary>
    private static Dictionary<string, DateTimeOffset> WriteTimes(List<string> paths, MemberWal wal)
    {
        Dictionary<string, DateTimeOffset> times = [];
        var latest = DateTimeOffset.UnixEpoch;
        var reader = new WalRecordReader((_, record) => latest = WalScan.EndTimeOf(record) ?? latest);
        foreach (var path in paths)
        {
            var name = Path.GetFileName(path);
            if (WalSegment.TryParse(name, wal.SegmentBytes) is { } segment && segment.Timeline < wal.History.Timeline)
            {
                reader.Read(File.ReadAllBytes(path));
                times[name] = latest;
            }
        }

        return times;
    }

    /// <summary>Stored segments are skipped by name, so the timelines must be the ones that the vault knows.</summary>
    private async Task RequireSameHistoryAsync(
        string name,
        TimelineHistory history,
        List<DatabaseSnapshot> chain,
        CancellationToken cancellationToken
    )
    {
        var newest = chain.Select(MemberDirectory.TimelineOf).DefaultIfEmpty().Max();
        if (newest > history.Timeline)
            throw Superseded($"is on timeline {history.Timeline}, but the backups have reached timeline {newest}");

        var files = new StoredFiles(vault);
        foreach (var entry in chain)
        {
            var timeline = MemberDirectory.TimelineOf(entry);
            var file = WalFiles.HistoryName(timeline);
            if (timeline != history.Timeline || !entry.Facts.AllDetails("file").Contains(file))
                continue;
            if (
                await files.FindAsync(entry.Snapshot.Tree, "wal/" + file, cancellationToken) is { } node
                && Encoding.UTF8.GetString(await files.ReadAsync(node, cancellationToken)) is var text
                && !history.Continues(TimelineHistory.Parse(timeline, text))
            )
                throw Superseded($"is not the one that wrote timeline {timeline} of the backups");
        }

        HoldfastException Superseded(string cause) =>
            new(
                ErrorKind.Conflict,
                "database.timeline-superseded",
                $"This server of '{name}' {cause}.",
                "Nothing was stored. Back up the current primary, or back up this server under a new name."
            );
    }
}
