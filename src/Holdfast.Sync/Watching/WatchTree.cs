using Holdfast.Linux.Notify;
using Holdfast.Sync.Model;

namespace Holdfast.Sync.Watching;

/// <summary>Keeps one watch on every directory of a tree, and knows the subtrees that cannot have one.</summary>
internal sealed class WatchTree(DirectoryNotifier notifier, WatcherOptions options, Action<string, string> warn)
{
    private readonly Dictionary<string, WatchedDirectory> _byKey = new(StringComparer.Ordinal);
    private readonly Dictionary<SyncPath, WatchedDirectory> _byPath = [];
    private readonly HashSet<SyncPath> _mountPoints = [];

    /// <summary>Gets the subtrees that send no events.</summary>
    public HashSet<SyncPath> Polled { get; } = [];

    /// <summary>Gets the directories that could not be opened.</summary>
    public HashSet<SyncPath> Unreadable { get; } = [];

    /// <summary>Gets whether the notifier has refused a file system that inotify may accept.</summary>
    public bool NeedsInotify { get; private set; }

    public WatchedDirectory? Find(string key) => _byKey.GetValueOrDefault(key);

    public void Clear()
    {
        notifier.RemoveAll(_byKey.Keys);
        _byKey.Clear();
        _byPath.Clear();
        _mountPoints.Clear();
        Polled.Clear();
        Unreadable.Clear();
    }

    /// <summary>Whether a file system was unmounted and mounted again, which silently removes its watches.</summary>
    public bool HasLostWatches(OpenDirectory root) =>
        _mountPoints.Any(path =>
        {
            using var directory = root.OpenBeneath(path.Bytes, out _);
            return directory is not null && !notifier.IsWatching(directory);
        });

    /// <summary>Forgets the subtree at a path and watches whatever is there now.</summary>
    public void Rewatch(OpenDirectory root, SyncPath top)
    {
        if (_byPath.TryGetValue(top, out var old))
            Forget(old);

        Stack<SyncPath> pending = new([top]);
        while (!NeedsInotify && pending.TryPop(out var path))
        {
            var parent = path.IsRoot ? null : _byPath.GetValueOrDefault(path.Parent);
            if (parent is null && !path.IsRoot)
                continue;

            using var directory = root.OpenBeneath(path.Bytes, out var isMissing);
            if (isMissing)
                continue;

            var node = _byPath[path] = new(path, parent);
            if (parent is not null)
                (parent.Children ??= []).Add(node);

            if (directory is null)
                Unreadable.Add(path);
            else if (!TryWatch(root, node, directory))
                Polled.Add(path);
            else if (!directory.List(EntryType.Directory, name => Push(path, name)))
                Polled.Add(path);
        }

        void Push(SyncPath directory, ReadOnlySpan<byte> name)
        {
            if (directory.TryAppend(name, out var child) && options.IsExcluded?.Invoke(child, true) != true)
                pending.Push(child);
        }
    }

    public static DirectoryIdentity IdentityOf(OpenDirectory? directory) =>
        directory is null ? default : new(directory.Device, directory.Inode, directory.Mount);

    // The watch comes before the listing, so a subdirectory is either listed or reported.
    private bool TryWatch(OpenDirectory root, WatchedDirectory node, OpenDirectory directory)
    {
        node.Identity = IdentityOf(directory);
        var isMountPoint = node.Parent?.Identity.Mount != directory.Mount;
        if (isMountPoint && directory.IsOnSharedFileSystem)
            return Poll(node, "it is on a network or FUSE file system");

        switch (notifier.Add(directory, out var key))
        {
            case WatchResult.Added:
                break;
            case WatchResult.LimitReached:
                return Poll(node, $"the limit of watches is reached; raise the sysctl {notifier.LimitName}");
            case WatchResult.Unsupported when notifier is Fanotify:
                NeedsInotify = true;
                return false;
            default:
                return Poll(node, "the kernel refused to watch it");
        }

        if (_byKey.TryGetValue(key, out var other))
        {
            using var there = root.OpenBeneath(other.Path.Bytes, out _);
            if (IdentityOf(there) == other.Identity && other.Identity.Mount != directory.Mount)
                return Poll(node, "it is mounted in the tree twice");

            // It has moved here. The event that is still queued for its old path must not remove the watch.
            other.Key = null;
        }

        _byKey[node.Key = key] = node;
        if (isMountPoint)
            _mountPoints.Add(node.Path);
        options.OnDirectory?.Invoke(node.Path, directory.Descriptor);
        return true;
    }

    private bool Poll(WatchedDirectory node, string cause)
    {
        warn(cause, $"Directory '{node.Path}' is polled for changes: {cause}.");
        return false;
    }

    private void Forget(WatchedDirectory top)
    {
        top.Parent?.Children?.Remove(top);
        Stack<WatchedDirectory> pending = new([top]);
        while (pending.TryPop(out var node))
        {
            _byPath.Remove(node.Path);
            _mountPoints.Remove(node.Path);
            Polled.Remove(node.Path);
            Unreadable.Remove(node.Path);
            if (node.Key is { } key && _byKey.Remove(key))
                notifier.Remove(key);
            foreach (var child in node.Children ?? [])
                pending.Push(child);
        }
    }
}
