using Holdfast.Linux.Notify;
using Holdfast.Sync.Model;

namespace Holdfast.Sync.Watching;

/// <summary>Turns the kernel's events into dirty paths, and every gap into a rescan. Not thread-safe.</summary>
internal sealed class ChangeTracker : IDisposable
{
    private readonly string _root;
    private readonly WatcherOptions _options;
    private readonly DirtySet _dirty;
    private readonly HashSet<string> _warned = new(StringComparer.Ordinal);
    private readonly HashSet<SyncPath> _changedDirectories = [];
    private readonly MountMonitor _mounts;
    private WatchTree? _tree;
    private DirectoryIdentity _identity;
    private bool _hasGap;
    private TimeSpan _nextPoll;
    private TimeSpan _nextRescan;

    public ChangeTracker(string root, WatcherOptions options)
    {
        (_root, _options, _dirty, _mounts) = (root, options, new(options), new(root));
        Use(options.Method);
        Gap("first scan");
    }

    /// <summary>Gets the source of events, or null if the whole tree is polled.</summary>
    public DirectoryNotifier? Notifier { get; private set; }

    public WatchMethod Method =>
        IsRootPolled ? WatchMethod.Polling
        : Notifier is Fanotify ? WatchMethod.Fanotify
        : WatchMethod.Inotify;

    public TimeSpan NextDue => _dirty.NextDue;

    private bool IsRootPolled => _tree?.Polled.Contains(SyncPath.Root) ?? true;

    /// <summary>Reads the events that are queued now.</summary>
    public void ReadEvents(TimeSpan now)
    {
        Notifier?.Read((kind, key, name) => Apply(kind, key, name, now));
        if (_tree is not null && !_hasGap && _changedDirectories.Count > 0)
        {
            using var root = OpenDirectory.Open(_root);
            if (root is null || WatchTree.IdentityOf(root) != _identity)
                Gap("the root was moved or replaced");
            else
                Rewatch(_tree, root, _changedDirectories.Order());
        }

        _changedDirectories.Clear();
    }

    /// <summary>Looks for what causes no event.</summary>
    public void Check(TimeSpan now, bool forcePoll)
    {
        if (_hasGap)
            return;

        var poll = forcePoll || now >= _nextPoll;
        if (poll)
            _nextPoll = now + _options.PollInterval;

        if (_mounts.HasChanged(out var anyMountChanged))
            Gap("a file system was mounted or unmounted");
        else if (now >= _nextRescan)
            Gap("periodic rescan");
        else if (_tree is not null && !IsRootPolled)
            CheckTree(_tree, anyMountChanged, poll);
        else if (poll)
            Gap("polling");
    }

    /// <summary>Returns what is due at <paramref name="until"/>.</summary>
    public ChangeSet Take(TimeSpan now, TimeSpan until)
    {
        if (_hasGap)
            Rebuild(now);
        return _dirty.Take(until);
    }

    /// <summary>
    /// Stops watching until the rescan is taken. Further changes then cost nothing and cannot cause another overflow.
    /// </summary>
    public void Gap(string reason)
    {
        _dirty.Rescan(reason);
        if (!_hasGap)
            _tree?.Clear();
        _hasGap = true;
    }

    public void Dispose()
    {
        Notifier?.Dispose();
        _mounts.Dispose();
    }

    private void Apply(ChangeKinds kind, string key, ReadOnlySpan<byte> name, TimeSpan now)
    {
        if (kind.HasFlag(ChangeKinds.Lost))
            Gap("events were lost");

        // An unknown key belongs to a directory that has left its path, which is dirty already.
        if (_tree?.Find(key) is not { Path: var parent })
            return;

        if (name.IsEmpty)
        {
            if (parent.IsRoot && kind.HasFlag(ChangeKinds.SelfGone))
                Gap("the root was moved or replaced");
            _dirty.Add(parent);
            return;
        }

        var isDirectory = kind.HasFlag(ChangeKinds.Directory);
        if (!parent.TryAppend(name, out var path) || _options.IsExcluded?.Invoke(path, isDirectory) == true)
            return;

        var isEntryChange = (kind & (ChangeKinds.Created | ChangeKinds.MovedOrDeleted)) != 0;
        if (isDirectory && isEntryChange)
            _changedDirectories.Add(path);
        else if (isDirectory || (kind & (ChangeKinds.Closed | ChangeKinds.MovedOrDeleted)) != 0)
            _dirty.Add(path);
        else if ((kind & (ChangeKinds.Created | ChangeKinds.Written)) != 0)
            _dirty.AddWrite(path, now);
        else
            _dirty.AddAttributes(path);
    }

    private void CheckTree(WatchTree tree, bool anyMountChanged, bool poll)
    {
        using var root = OpenDirectory.Open(_root);
        if (WatchTree.IdentityOf(root) != _identity)
            Gap("the root was moved or replaced");
        else if (root is not null && anyMountChanged && tree.HasLostWatches(root))
            Gap("a file system was mounted or unmounted");
        else if (root is not null && poll)
        {
            foreach (var path in tree.Polled)
                _dirty.Add(path, isSubtree: true);
            if (tree.Unreadable.Contains(SyncPath.Root))
                Gap("polling");
            else
                Rewatch(tree, root, [.. tree.Unreadable.Where(path => IsReadable(root, path))]);
        }
    }

    private static bool IsReadable(OpenDirectory root, SyncPath path)
    {
        using var directory = root.OpenBeneath(path.Bytes, out _);
        return directory is not null;
    }

    private void Rewatch(WatchTree tree, OpenDirectory root, IEnumerable<SyncPath> paths)
    {
        HashSet<SyncPath> done = [];
        foreach (var path in paths.Where(path => !path.Ancestors().Any(done.Contains)))
        {
            tree.Rewatch(root, path);
            _dirty.Add(path, isSubtree: true);
            done.Add(path);
        }

        if (tree.NeedsInotify)
            Gap("fanotify does not support a file system in the tree");
    }

    private void Rebuild(TimeSpan now)
    {
        _mounts.Reset();
        using var root = OpenDirectory.Open(_root);
        _identity = WatchTree.IdentityOf(root);
        Notifier?.Read((_, _, _) => { }); // The rescan covers them.
        if (root is not null)
            _tree?.Rewatch(root, SyncPath.Root);

        if (_tree is { NeedsInotify: true })
        {
            Warn("handles", "Using inotify: fanotify does not support a file system or btrfs subvolume in the tree.");
            Use(WatchMethod.Inotify);
            Rebuild(now);
        }

        (_hasGap, _nextPoll, _nextRescan) = (false, now + _options.PollInterval, now + _options.RescanInterval);
    }

    private void Use(WatchMethod method)
    {
        Notifier?.Dispose();
        Notifier = method == WatchMethod.Fanotify ? Fanotify.TryCreate() : null;
        if (Notifier is null && method == WatchMethod.Fanotify && Environment.IsPrivilegedProcess)
            Warn("fanotify", "Using inotify: fanotify needs Linux 5.9 and the capability CAP_SYS_ADMIN.");
        if (method != WatchMethod.Polling && (Notifier ??= Inotify.TryCreate()) is null)
            Warn("inotify", "Polling for changes: inotify failed; raise the sysctl fs.inotify.max_user_instances.");
        _tree = Notifier is null ? null : new(Notifier, _options, Warn);
    }

    private void Warn(string cause, string message)
    {
        if (_warned.Add(cause))
            _options.Warn?.Invoke($"{_root}: {message}");
    }
}
