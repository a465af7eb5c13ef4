namespace Holdfast.Fleet.Clones;

internal enum PollVerdict
{
    Serve,

    /// <summary>No job until the computer that polled before has had time to poll again.</summary>
    Wait,
    Clone,
}

/// <summary>
/// Tells apart the computers that poll with one credential and the same IDs (ADR 150). An unexpected token proves
/// nothing, and only starts a new chain. A clone shows in two chains that both continue. This is kept only in memory.
/// </summary>
internal sealed class PollTracker
{
    private const int Capacity = 16;

    // Oldest first. Of two chains that continue, the older one gets the jobs.
    private readonly List<Poller> _pollers;
    private Poller _owner;

    /// <summary>Initializes a tracker that serves the first poll with this host name, whatever its token.</summary>
    public PollTracker(string hostname, DateTimeOffset seen)
    {
        _owner = new(hostname) { Seen = seen };
        _pollers = [_owner];
    }

    /// <summary>A computer does not poll during a run, but reports progress.</summary>
    public void NoteProgress(DateTimeOffset now) => _owner.Seen = now;

    /// <summary>Makes the present owner a clone, and awaits another computer.</summary>
    public void ReplaceOwner(string hostname, DateTimeOffset now)
    {
        _pollers.RemoveAll(poller => poller != _owner || poller.Issued is null);
        _owner.IsOvertaken = true;
        _owner = new(hostname) { Seen = now };
        _pollers.Insert(0, _owner);
    }

    /// <param name="grace">The time within which a computer that is switched on polls again.</param>
    public (PollVerdict Verdict, PollToken? Next) Poll(
        string hostname,
        PollToken token,
        long generation,
        DateTimeOffset now,
        TimeSpan grace
    )
    {
        var known = _pollers.Find(one => one.Issued?.Chain == token.Chain);
        if (known is { IsOvertaken: true } && known.Issued == token)
            return (PollVerdict.Clone, null);

        // An unknown chain may be from before the server's start. A poll without any chain displaces nobody.
        var expected = known is null ? null : token;
        var poller = _pollers.Find(one => !one.IsOvertaken && one.HasName(hostname) && one.Issued == expected);
        if (poller is not null && (poller == _owner || token.Chain.Length > 0))
        {
            foreach (var younger in _pollers.Skip(_pollers.IndexOf(poller) + 1))
                younger.IsOvertaken = true;
        }
        else if (_owner.HasName(hostname) && _owner.Presented == token)
        {
            // The response was lost, or the client could not save it.
            poller = new(hostname);
            _pollers.Insert(_pollers.IndexOf(_owner) + 1, poller);
            _owner = poller;
        }
        else
        {
            _pollers.Add(poller = new(hostname));
        }

        if (_owner.IsOvertaken || _owner.IsSilent(now, grace))
            _owner = poller;
        (poller.Hostname, poller.Presented, poller.Seen) = (hostname, token, now);
        poller.Issued = poller.Issued is { } last
            ? last with
            {
                Number = last.Number + 1,
            }
            : PollToken.StartChain(generation);
        Trim(now, grace);
        return (poller == _owner ? PollVerdict.Serve : PollVerdict.Wait, poller.Issued);
    }

    /// <summary>
    /// Judges a client of an earlier release by its host name. A laptop can change its name back and forth, so the
    /// verdict lasts only while the other name keeps polling.
    /// </summary>
    public PollVerdict PollWithoutToken(string hostname, DateTimeOffset now, TimeSpan grace)
    {
        _pollers.RemoveAll(one => one != _owner && one.Issued is null && one.IsSilent(now, grace));
        var poller = _owner.HasName(hostname)
            ? _owner
            : _pollers.Find(one => one.Issued is null && one.HasName(hostname));
        if (poller is null)
            _pollers.Add(poller = new(hostname));
        if (_owner.IsSilent(now, grace))
            _owner = poller;
        poller.Seen = now;
        Trim(now, grace);
        if (poller != _owner)
            return poller.IsOvertaken ? PollVerdict.Clone : PollVerdict.Wait;

        foreach (var one in _pollers.Where(one => one.Issued is null))
            one.IsOvertaken = one != _owner && !one.IsSilent(now, grace);
        return PollVerdict.Serve;
    }

    // Among many clones, some must be remembered until their second poll, or none would be reported.
    private void Trim(DateTimeOffset now, TimeSpan grace)
    {
        if (_pollers.Count <= Capacity)
            return;
        var others = _pollers.FindAll(one => one != _owner);
        _pollers.Remove(others.Find(one => one.IsSilent(now, grace)) ?? others[^1]);
    }

    private sealed class Poller(string hostname)
    {
        public string Hostname { get; set; } = hostname;

        public PollToken? Presented { get; set; }

        public PollToken? Issued { get; set; }

        public DateTimeOffset Seen { get; set; }

        /// <summary>Gets or sets whether an older chain has continued since this one began.</summary>
        public bool IsOvertaken { get; set; }

        public bool HasName(string name) =>
            name.Length == 0 || Hostname.Length == 0 || Hostname.Equals(name, StringComparison.OrdinalIgnoreCase);

        // The server's clock may have been set back.
        public bool IsSilent(DateTimeOffset now, TimeSpan grace) => (now - Seen).Duration() >= grace;
    }
}
