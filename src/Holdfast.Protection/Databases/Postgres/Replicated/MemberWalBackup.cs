using System.Globalization;
using System.Text;
using Holdfast.Vault.Repository;

namespace Holdfast.Protection.Databases.Postgres.Replicated;

/// <summary>
/// Stores the WAL of a member's history that the vault lacks. It removes nothing: other vaults may need the same files.
/// </summary>
internal sealed class MemberWalBackup(VaultRepository vault, PostgresLogBackup log, TimeProvider time)
{
    /// <exception cref="HoldfastException">
    /// As <see cref="PostgresLogBackup"/>, <c>database.is-copy</c> and <c>database.timeline-superseded</c>. If nothing
    /// is new, also <c>database.archive-failing</c> and <c>database.wal-missing</c>.
    /// </exception>
    public async Task<LogBackupResult> RunAsync(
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
        // A summary is saved only for a history that was compared with the vault's.
        var history = member.ReadHistory();
        var writer = $"{member.Path} {control.SystemId} {history.Timeline} {string.Join(' ', history.Switches)}";
        var chain = await log.OpenChainAsync(name, writer, cancellationToken);
        var (warning, _) = await log.SwitchAsync(chain, member.Path, cancellationToken);
        var wal = Read(member, control, history);
        var plan = MemberWalPlan.Of(wal, Own());
        if (!chain.IsListed && plan.Gap is not null)
        {
            await chain.ListAsync(cancellationToken);
            plan = MemberWalPlan.Of(wal, Own());
        }

        if (chain.IsListed)
            await RequireSameHistoryAsync(chain, history, Own(), cancellationToken);

        DatabaseBackupResult? stored = null;
        if (plan.Segments.Count > 0)
        {
            var batch = BatchOf(member, wal, plan, Own());
            stored = await log.StoreAsync(chain, batch, cancellationToken) with { Gap = plan.Gap };
        }
        else
        {
            ArchiveHealth.RequireNoneOverdue(member.Path, time.GetUtcNow());
            if (plan.Gap is { } gap)
                throw WalGaps.Error(gap);
            await chain.EndIdleAsync(cancellationToken);
        }

        var bytes = wal.SegmentBytes;
        return new LogBackupResult(stored, ClosedWalGap.FindAll(Own()), warning).With(chain) with
        {
            Reached = plan is { Gap: null, Last: { } last } ? (control.SystemId, last.Name(bytes)) : null,
            EarlierGap = plan.EarlierGap is var (from, to) ? (from.Name(bytes), to.Name(bytes)) : null,
        };

        List<DatabaseSnapshot> Own() => chain.Entries.FindAll(entry => entry.Facts.Id == control.SystemId);
    }

    private static WalBatch BatchOf(
        MemberDirectory member,
        MemberWal wal,
        MemberWalPlan plan,
        List<DatabaseSnapshot> chain
    )
    {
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
        return new(member.Spool, paths)
        {
            WrittenAt = WriteTimes(paths, wal),
            Details =
            [
                new(MemberDirectory.TimelineFact, timeline.ToString(CultureInfo.InvariantCulture)),
                new(MemberRetention.BaseFact, plan.Base?.Facts.Detail("start") ?? ""),
            ],
        };
    }

    // In this order: the archiver writes to the spool before it removes the .ready file.
    private static MemberWal Read(MemberDirectory member, ControlHeader control, TimelineHistory history)
    {
        var isWaiting = ArchiveHealth.WaitingIn(member.Path).Any();
        var (spooled, live) = (member.Spool.List(), member.Wal.List());
        var bytes = live.Where(WalSegment.IsName)
            .Select(name => new FileInfo(member.Wal.PathOf(name)))
            .Last(file => file.Exists)
            .Length;
        var finished = isWaiting ? 0 : Math.Max(control.Checkpoint.SegmentNumber(bytes), 1) - 1;
        return new(history, bytes, Segments(spooled), Segments(live), finished);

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
        LogChain chain,
        TimelineHistory history,
        List<DatabaseSnapshot> entries,
        CancellationToken cancellationToken
    )
    {
        var newest = entries.Select(MemberDirectory.TimelineOf).DefaultIfEmpty().Max();
        if (newest > history.Timeline)
            throw Superseded($"is on timeline {history.Timeline}, but the backups have reached timeline {newest}");

        var files = new StoredFiles(vault);
        foreach (var entry in entries)
        {
            var timeline = MemberDirectory.TimelineOf(entry);
            var file = WalFiles.HistoryName(timeline);
            if (timeline != history.Timeline || !entry.Facts.AllDetails("file").Contains(file))
                continue;
            await chain.LoadAsync(cancellationToken);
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
                $"This server of '{chain.Name}' {cause}.",
                "Nothing was stored. Back up the current primary, or back up this server under a new name."
            );
    }
}
