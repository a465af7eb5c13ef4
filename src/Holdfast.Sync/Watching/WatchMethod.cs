namespace Holdfast.Sync.Watching;

/// <summary>The ways to detect changes, in order of preference.</summary>
public enum WatchMethod
{
    Fanotify,
    Inotify,
    Polling,
}
