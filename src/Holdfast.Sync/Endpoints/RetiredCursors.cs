using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Index;
using Holdfast.Sync.Scanning;
using Holdfast.Sync.Sessions;

namespace Holdfast.Sync.Endpoints;

/// <summary>
/// Keeps the cursors of removed indexes. If such a sync runs again, its cursor lets the brake notice that the other
/// folder is not mounted.
/// </summary>
/// <param name="states">The parent of the state directories.</param>
internal sealed class RetiredCursors(Descriptor states)
{
    private const string Name = ".retired";
    private const int MaxCount = 1000;
    private const int MaxLength = 64 << 10;

    public void Save(string state, FileIndex index)
    {
        if (Cursor.Decode(index.GetCursor(CursorStore.OnlyPeer)) is not { } cursor)
            return;
        using var directory = OwnDirectory.Ensure(states, Name);
        var newestFirst = OwnDirectory.List(directory).OrderByDescending(file => file.TryStat()?.Identity.Modified);
        foreach (var old in newestFirst.Skip(MaxCount - 1))
            old.Discard();

        var location = new Location(directory, state);
        location.Unlink();
        using var saved = location.Open(LibC.WriteOnly | LibC.Create | LibC.Exclusive, OwnDirectory.FileMode);
        saved.Write((cursor with { Pending = [] }).Encode(), 0);
        FileSync.Flush(saved);
        FileSync.Flush(directory);
    }

    /// <summary>Moves the cursor of its predecessor into a new index. Returns false if there is none.</summary>
    public bool TryRestore(string state, FileIndex index)
    {
        using (var file = OwnDirectory.TryOpen(states, $"{Name}/{state}", LibC.NonBlocking))
        {
            if (file is null || !OwnDirectory.IsOwn(file))
                return false;
            var cursor = new byte[MaxLength];
            index.SetCursor(CursorStore.OnlyPeer, cursor.AsSpan(0, file.Read(cursor, 0)));
            index.Commit(durable: true);
        }

        using var directory = OwnDirectory.Ensure(states, Name);
        new Location(directory, state).Unlink();
        return true;
    }
}
