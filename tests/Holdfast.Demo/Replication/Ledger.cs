using Holdfast.Lab.Probing;

namespace Holdfast.Demo.Replication;

/// <summary>One run of one member's postmaster. Once it accepts writes, it cannot become a standby again.</summary>
internal sealed record Postmaster(string Host, string StartedAt);

/// <summary>An acknowledged commit.</summary>
/// <param name="Host">The member that was addressed; null for the floating address.</param>
internal readonly record struct Commit(long Row, string? Host, TimeSpan SentAt, TimeSpan AcknowledgedAt)
{
    public Probe Probe => new(SentAt, AcknowledgedAt, Reply: "COMMIT", Failure: null);
}

/// <summary>What the writers were told, and the two guarantees that follow from it.</summary>
internal sealed class Ledger
{
    private readonly Lock _lock = new();
    private readonly List<Commit> _commits = [];
    private readonly Dictionary<Postmaster, (TimeSpan From, TimeSpan To)> _writable = [];
    private long _lastRow;

    public IReadOnlyList<Commit> Commits
    {
        get
        {
            lock (_lock)
                return [.. _commits];
        }
    }

    /// <summary>Returns a new row number. That of an unanswered commit is not used again.</summary>
    public long NextRow() => Interlocked.Increment(ref _lastRow);

    public void Acknowledged(Commit commit)
    {
        lock (_lock)
            _commits.Add(commit);
    }

    /// <summary>Records that a server accepted an INSERT, whether or not it could commit it.</summary>
    public void Accepted(Postmaster server, TimeSpan sentAt, TimeSpan answeredAt)
    {
        // The server was certainly writable from its first answer until its last request was sent.
        lock (_lock)
            _writable[server] = (_writable.TryGetValue(server, out var known) ? known.From : answeredAt, sentAt);
    }

    /// <summary>Returns the commits that were sent after an instant.</summary>
    public IReadOnlyList<Commit> Since(TimeSpan instant)
    {
        lock (_lock)
        {
            var first = _commits.FindLastIndex(commit => commit.AcknowledgedAt < instant) + 1;
            return [.. _commits.Skip(first).Where(commit => commit.SentAt > instant)];
        }
    }

    /// <summary>Describes each pair of servers that were writable at the same time.</summary>
    public IReadOnlyList<string> FindDoublePrimaries()
    {
        lock (_lock)
        {
            return
            [
                .. from older in _writable
                from newer in _writable
                where older.Value.From < newer.Value.From && newer.Value.From < older.Value.To
                let overlap = (older.Value.To - newer.Value.From).TotalMilliseconds
                select $"{older.Key.Host} accepted a write {overlap:0} ms after {newer.Key.Host} did",
            ];
        }
    }
}
