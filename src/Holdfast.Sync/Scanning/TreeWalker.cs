using Holdfast.Protection.Native;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Model;
using Holdfast.Vault.Trees;

namespace Holdfast.Sync.Scanning;

/// <summary>A name that a walk found.</summary>
/// <param name="Identity">Null if the stat failed.</param>
/// <param name="Problem">
/// If set, the directory at this path, which the walk has passed, cannot be listed completely.
/// </param>
internal readonly record struct WalkedPath(SyncPath Path, StatIdentity? Identity, SyncProblem? Problem = null);

/// <summary>Walks a subtree in path order. It holds the names of one directory per level in memory.</summary>
internal sealed class TreeWalker(
    TreeRoot root,
    SyncFilter filter,
    NestedRoots nestedRoots,
    DirectoryPatternCheck directoryPatterns,
    bool mayBeCached
)
{
    private const uint NfsMagic = 0x6969;

    /// <summary>Whether a walk would accept every name in the directory.</summary>
    /// <exception cref="LinuxError">It cannot be listed.</exception>
    public static bool HasValidNames(SyncPath path, Location location)
    {
        using var directory = location.OpenDirectory();
        return DirectoryListing
            .Read(directory)
            .Select(name => ByteText.Encode(name))
            .All(name => path.TryAppend(name, out _) || IsReserved(name));
    }

    public IEnumerable<WalkedPath> Walk(SyncPath directory)
    {
        var levels = new Stack<Level>();
        try
        {
            if (Enter(directory, levels) is { } failure)
                yield return failure;
            while (levels.TryPeek(out var level))
            {
                // "a" sorts before "a.txt", but "a/x" after it, so a subdirectory waits for its turn.
                var name = level.Next < level.Names.Count ? level.Names[level.Next] : null;
                if (level.Waiting.TryPeek(out var next) && (name is null || ByteText.Compare(next.Prefix, name) < 0))
                {
                    if (Enter(level.Waiting.Pop().Path, levels) is { } unreadable)
                        yield return unreadable;
                }
                else if (name is null)
                {
                    levels.Pop().Directory.Dispose();
                }
                else if (Visit(level, level.Names[level.Next++]) is { } found)
                {
                    yield return found;
                }
            }
        }
        finally
        {
            foreach (var level in levels)
                level.Directory.Dispose();
        }
    }

    private static bool IsReserved(byte[] name) => System.Text.Ascii.EqualsIgnoreCase(name, SyncPath.ReservedName);

    // An NFS client gives such a name to a file that was deleted while a program has it open.
    private static bool IsDeletedButOpen(string name, Descriptor directory) =>
        name is ['.', 'n', 'f', 's', .. { Length: 24 } digits]
        && digits.All(char.IsAsciiHexDigitLower)
        && VolumeCalls.FileSystemOf($"/proc/self/fd/{directory.Number}") == NfsMagic;

    private WalkedPath? Enter(SyncPath path, Stack<Level> levels)
    {
        Descriptor? directory = null;
        try
        {
            directory = root.TryOpenDirectory(path, toRead: true);
            if (directory is not null)
                levels.Push(new(path, directory, DirectoryListing.Read(directory)));
            return null;
        }
        catch (LinuxError error)
        {
            directory?.Dispose();
            return path.IsRoot ? throw SyncErrors.RootUnavailable(root.Name, error.Message)
                : error.IsVanished ? null
                : new(path, null, SyncProblems.Unreadable(error));
        }
    }

    private WalkedPath? Visit(Level level, string name)
    {
        var bytes = ByteText.Encode(name);
        if (!level.Path.TryAppend(bytes, out var path))
        {
            if (!IsReserved(bytes))
                return new(level.Path, null, SyncProblems.PathTooLong);
            if (!level.Path.IsRoot)
                nestedRoots.Add(level.Path);
            return null;
        }

        if (filter.Matches(path))
        {
            directoryPatterns.Observe(path, new(level.Directory, bytes));
            return null;
        }

        try
        {
            if (new Location(level.Directory, bytes).TryStat(mayBeCached) is not { } stat)
                return null;
            if (IsDeletedButOpen(name, level.Directory))
                return null;
            filter.Observe(path, stat);
            if (stat.Kind == EntryKind.Directory && !filter.ExcludesContents(path))
                level.Waiting.Push((name + "/", path));
            return new(path, stat.Identity);
        }
        catch (LinuxError)
        {
            return new(path, null);
        }
    }

    private sealed record Level(SyncPath Path, Descriptor Directory, List<string> Names)
    {
        public int Next { get; set; }

        public Stack<(string Prefix, SyncPath Path)> Waiting { get; } = new();
    }
}
