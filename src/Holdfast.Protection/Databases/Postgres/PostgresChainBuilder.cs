using System.Text;
using Holdfast.Protection.Databases.Postgres.Replicated;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>Builds a <see cref="PostgresChain"/> from a database's snapshots, oldest first.</summary>
/// <param name="trees">The WAL directories that were read, by snapshot ID; null for a damaged one.</param>
internal sealed class PostgresChainBuilder(StoredFiles files, IReadOnlyDictionary<string, Tree?> trees)
{
    private readonly List<(DatabaseSnapshot Snapshot, PostgresBase Base)> _bases = [];
    private readonly Dictionary<WalSegment, StoredLogFile?> _segments = [];
    private readonly Dictionary<uint, (TimelineHistory History, StoredLogFile File)> _histories = [];
    private readonly List<TimelineReuse> _reused = [];
    private string _previous = "";

    public async Task<PostgresChain> BuildAsync(
        IReadOnlyList<DatabaseSnapshot> chain,
        CancellationToken cancellationToken
    )
    {
        foreach (var entry in chain)
        {
            cancellationToken.ThrowIfCancellationRequested();
            try
            {
                if (trees.TryGetValue(entry.Snapshot.Id, out var tree))
                    await AddAsync(entry, tree, cancellationToken);
                else
                    AddUnread(entry);
            }
            catch (HoldfastException damaged) when (VaultErrors.IsLoss(damaged))
            {
                foreach (var segment in PostgresLog.SegmentsOf(entry))
                    _segments.TryAdd(segment, null);
            }

            if (entry.IsBase)
                _bases.Add((entry, PostgresBase.Of(entry)));
            _previous = entry.Snapshot.ShortId;
        }

        return new()
        {
            Bases = _bases,
            Segments = _segments,
            Histories = _histories,
            Reused = _reused,
            MemberTimelines = [.. chain.Select(MemberDirectory.TimelineOf).Where(timeline => timeline > 0).Distinct()],
            Reservations = [.. chain.Select(TimelineReservation.Of).OfType<TimelineReservation>()],
        };
    }

    /// <summary>Its segments get a nameless placeholder with the time of the last one.</summary>
    private void AddUnread(DatabaseSnapshot entry)
    {
        var fact = entry.Facts.Detail(entry.IsBase ? "stop-time" : "until");
        var until = FactTime.TryParse(fact, out var time) ? time : entry.Snapshot.Time;
        var node = new Node
        {
            Name = "",
            Type = NodeType.File,
            ModifiedAt = StoredLogFile.TimeOf(until),
        };
        var placeholder = new StoredLogFile(node, entry.Snapshot.ShortId);
        foreach (var segment in PostgresLog.SegmentsOf(entry))
            _segments[segment] = _segments.GetValueOrDefault(segment) ?? placeholder;
    }

    private async Task AddAsync(DatabaseSnapshot entry, Tree? tree, CancellationToken cancellationToken)
    {
        if (tree is null || !PostgresLog.TrySegmentBytes(entry.Facts, out var segmentBytes))
            throw DatabaseErrors.Damaged(entry, "its WAL is missing");

        // By name, a timeline's history comes before its segments.
        foreach (var node in tree.Nodes)
        {
            var file = new StoredLogFile(node, entry.Snapshot.ShortId);
            if (WalSegment.TryParse(node.Name, segmentBytes) is { } segment)
            {
                if (await IsNewAsync(_segments.GetValueOrDefault(segment), node, segment))
                    _segments[segment] = file;
            }
            else if (
                WalFiles.HistoryOf(node.Name) is { } timeline
                && await IsNewAsync(_histories.GetValueOrDefault(timeline).File, node, new(timeline, 0))
            )
            {
                var text = Encoding.UTF8.GetString(await files.ReadAsync(node, cancellationToken));
                _histories[timeline] = (TimelineHistory.Parse(timeline, text), file);
            }
        }

        async Task<bool> IsNewAsync(StoredLogFile? known, Node node, WalSegment from)
        {
            if (known is null or { Node.Name: "" })
                return true;
            if (await files.AreSameLogAsync(new WalRules(), known.Node, node, cancellationToken))
                return false;
            DropEarlierServer(from, entry);
            return true;
        }
    }

    /// <summary>WAL of two servers must never be mixed, so the later one takes the timeline from here on.</summary>
    private void DropEarlierServer(WalSegment from, DatabaseSnapshot entry)
    {
        foreach (var segment in _segments.Keys.Where(IsReplaced).ToList())
            _segments.Remove(segment);
        _bases.RemoveAll(each => each.Base.OwnSegments.Any(IsReplaced));
        _reused.Add(new(from.Timeline, entry.Snapshot.Time, _previous));

        bool IsReplaced(WalSegment segment) => segment.Timeline == from.Timeline && segment.Number >= from.Number;
    }
}
