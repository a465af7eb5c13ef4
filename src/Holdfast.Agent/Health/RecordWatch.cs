using Holdfast.Agent.Doctor;
using Holdfast.Agent.Events;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Health;

/// <summary>Tells of each record of the store that cannot be read, once.</summary>
internal sealed class RecordWatch(ClusterFeed feed, EventJournal journal)
{
    private readonly Dictionary<string, long> _told = new(StringComparer.Ordinal);

    /// <summary>Looks until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var state = feed.Current;
            if (state is not null && (_told.Count > 0 || !state.View.Unreadable.IsEmpty)) Tell(state);
            await feed.WaitForNewsAsync(state, cancellationToken);
        }
    }

    private void Tell(FeedState state)
    {
        foreach (var mended in _told.Keys.Where(key => !state.View.Unreadable.ContainsKey(key)).ToList()) _told.Remove(mended);
        foreach (var record in state.View.Unreadable.Values)
        {
            if (_told.TryGetValue(record.Key, out var revision) && revision == record.Revision) continue;
            _told[record.Key] = record.Revision;
            journal.Add("store.unreadable", $"{RecordsCheck.Describe(record)} Run 'holdfast doctor' for repair steps.", record.Role?.Value);
        }
    }
}
