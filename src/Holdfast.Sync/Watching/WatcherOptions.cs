using Holdfast.Sync.Model;

namespace Holdfast.Sync.Watching;

public sealed record WatcherOptions
{
    /// <summary>Gets the first method to try.</summary>
    public WatchMethod Method { get; init; } = WatchMethod.Fanotify;

    /// <summary>Gets the filter, which is told whether the path is a directory. It must not do I/O.</summary>
    public Func<SyncPath, bool, bool>? IsExcluded { get; init; }

    /// <summary>Gets where a fallback is reported, once for each cause.</summary>
    public Action<string>? Warn { get; init; }

    /// <summary>Gets how long an open file must stay unchanged before it is reported.</summary>
    public TimeSpan QuietPeriod { get; init; } = TimeSpan.FromMilliseconds(200);

    /// <summary>Gets the longest time for which a file that keeps changing is held back.</summary>
    public TimeSpan MaxDelay { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>Gets how often subtrees without notifications are reported.</summary>
    public TimeSpan PollInterval { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Gets how often the tree is rescanned for changes that cause no event, such as mmap writes.</summary>
    public TimeSpan RescanInterval { get; init; } = TimeSpan.FromHours(1);

    /// <summary>Gets the memory for dirty paths. Past it, they are replaced by a rescan.</summary>
    public int MaxDirtyBytes { get; init; } = 16 << 20;

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Gets what is called with each watched directory and its descriptor, before it is listed.</summary>
    internal Action<SyncPath, int>? OnDirectory { get; init; }
}
