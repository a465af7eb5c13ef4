using Holdfast.Store.Registry;

namespace Holdfast.Agent.Access;

/// <summary>
/// Counts failed sign-ins and refused requests, so that any number of them makes only a few audit entries. It does no
/// I/O, and is thread-safe.
/// </summary>
internal sealed class RefusalTally
{
    /// <summary>How many different refusals get an entry of their own at a time. The rest share one.</summary>
    public const int MostEntries = 10;

    public static readonly TimeSpan Period = TimeSpan.FromMinutes(10);

    private const int LongestText = 200;

    private readonly Dictionary<(string Who, string From, string What), Entry> _entries = [];

    /// <summary>Counts a refusal. Returns its record if it begins an entry, or else null.</summary>
    public AuditRecord? Count(AuditRecord refusal)
    {
        refusal = refusal with { What = refusal.What[..Math.Min(refusal.What.Length, LongestText)] };
        lock (_entries)
        {
            if (_entries.Count >= MostEntries && !_entries.ContainsKey(KindOf(refusal)))
                refusal = new(refusal.At, "other clients", "various addresses", refusal.Node, "requests", "refused");
            var entry = _entries.GetValueOrDefault(KindOf(refusal)) ?? new(AuditTrail.KeyOf(refusal.At), refusal);
            _entries[KindOf(refusal)] = entry with { Count = entry.Count + 1, IsSaved = false };
            return entry.Count == 0 ? refusal : null;
        }
    }

    /// <summary>Returns the entries that changed since the last call.</summary>
    public List<Entry> TakeUnsaved()
    {
        lock (_entries)
        {
            var unsaved = _entries.Values.Where(entry => !entry.IsSaved).ToList();
            unsaved.ForEach(entry => _entries[KindOf(entry.First)] = entry with { IsSaved = true });
            return unsaved;
        }
    }

    /// <summary>Ends the entries whose period is over, and returns them.</summary>
    public List<Entry> Close(DateTimeOffset now)
    {
        lock (_entries)
        {
            var over = _entries.Values.Where(entry => (now - entry.First.At).Duration() >= Period).ToList();
            over.ForEach(entry => _entries.Remove(KindOf(entry.First)));
            return over;
        }
    }

    public bool IsEmpty
    {
        get
        {
            lock (_entries)
                return _entries.Count == 0;
        }
    }

    // On a node's socket, the process ID follows a comma.
    private static (string, string, string) KindOf(AuditRecord refusal) =>
        (refusal.Who, refusal.From.Split(',')[0], refusal.What);

    /// <param name="Key">Its key in the cluster store.</param>
    public sealed record Entry(string Key, AuditRecord First, int Count = 0, bool IsSaved = false)
    {
        public AuditRecord Record => Count == 1 ? First : First with { Outcome = $"{First.Outcome}, {Count} times" };
    }
}
