namespace Holdfast.Sync.Watching;

/// <summary>Reports which paths of a tree may have changed. Each change is returned once. Thread-safe.</summary>
/// <remarks>The first result is a rescan. A call that returns a rescan may first walk all directories.</remarks>
public interface IChangeWatcher : IDisposable
{
    /// <summary>Gets how the root is watched. It is final only after the first result.</summary>
    WatchMethod Method { get; }

    /// <summary>Waits until <see cref="Take"/> has something to return.</summary>
    Task WaitAsync(CancellationToken cancellationToken);

    /// <summary>Returns the changes that are due. A file that is still being written is held back.</summary>
    ChangeSet Take();

    /// <summary>Returns every change that was made before the call, and every polled subtree.</summary>
    ChangeSet Drain();
}
