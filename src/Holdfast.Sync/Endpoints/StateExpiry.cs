using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Index;
using Holdfast.Sync.Scanning;

namespace Holdfast.Sync.Endpoints;

/// <summary>Removes the state directories of unnamed syncs that no longer run (ADR 145).</summary>
/// <param name="states">Their parent, in the tree or in the cache.</param>
internal sealed class StateExpiry(Descriptor states, TreeRoot root, EndpointOptions options)
{
    private const string SingleUseName = "used-once";
    private const int MaxSingleUse = 4;

    // Longer than the pause of a monthly job.
    private static readonly TimeSpan MaxIdleTime = TimeSpan.FromDays(35);

    private readonly RetiredCursors _retired = new(states);

    /// <summary>Records that a sync has opened its state.</summary>
    public void RecordUse(StateDirectory state, FileIndex index)
    {
        var mark = new Location(state.Directory, SingleUseName);
        if (index.State.Sequence > 0)
            mark.Unlink();
        else if (_retired.TryRestore(state.Name, index))
            options.OnWarning?.Invoke(SyncProblems.IndexRebuilt(root.Name, "was removed as unused"));
        else
            mark.Open(LibC.WriteOnly | LibC.Create, OwnDirectory.FileMode).Dispose();
        IndexRetention.RecordRules(index);
        index.Commit();
    }

    public void RemoveUnused(StateDirectory current)
    {
        // SQLite creates and deletes its log in every session, so a directory's mtime is the time of its last use.
        var others = DirectoryListing
            .Read(states)
            .Where(name => name != current.Name && name.Length == current.Name.Length)
            .Where(name => name.All(char.IsAsciiHexDigitLower))
            .Select(name => (Name: name, LastUse: new Location(states, name).TryStat()?.Identity.Modified))
            .OrderByDescending(other => other.LastUse);
        var limit = (options.Time.GetUtcNow() - MaxIdleTime - DateTimeOffset.UnixEpoch).Ticks * 100;
        var singleUse = 0;
        foreach (var (name, lastUse) in others)
        {
            try
            {
                using var mark = OwnDirectory.TryOpen(states, $"{name}/{SingleUseName}", LibC.PathOnly);
                if (lastUse < limit || (mark is not null && ++singleUse >= MaxSingleUse))
                    Remove(name);
            }
            catch (Exception error) when (error is IOException or IndexException or HoldfastException)
            {
                // It belongs to another account or a newer release, or is damaged. Its own sync reports that.
            }
        }
    }

    private void Remove(string name)
    {
        var location = new Location(states, name);
        using (var state = StateDirectory.TryLock(location.OpenDirectory(), root))
        {
            // Only a cluster's sync has an epoch.
            if (state is null || state.ReadEpoch() != 0)
                return;

            // State that has to stay is not examined again until it has been idle for long.
            new Location(state.Directory, SingleUseName).Unlink();
            if (!TryRetire(name, state.Directory))
                return;
            state.Clear();
        }

        location.RemoveDirectory();
    }

    private bool TryRetire(string name, Descriptor state)
    {
        // A removal was interrupted.
        if (new Location(state, FileIndex.FileName).TryStat() is not { } file)
            return true;

        // Opening an index of a copy made with hard links would write to the original.
        if (file.Links > 1 || FileIndex.PeekHome(state) is not { } home)
            return false;
        using var index = new FileIndex(state, root.Name, home);
        if (!IndexRetention.CanBeRebuilt(index, new Location(state, StagingArea.Name).TryStat() is not null))
            return false;
        _retired.Save(name, index);
        return true;
    }
}
