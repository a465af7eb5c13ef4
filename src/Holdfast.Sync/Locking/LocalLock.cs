using Holdfast.Linux.Notify;

namespace Holdfast.Sync.Locking;

internal enum LocalState
{
    /// <summary>The coordinator has not answered yet.</summary>
    Requested,
    Open,

    /// <summary>No writer is left. The coordinator releases the lock when the change has arrived.</summary>
    Closed,

    /// <summary>An administrator broke the lock. It is not claimed again until its writers are gone.</summary>
    Broken,
}

/// <summary>A lock that this endpoint holds or has asked for.</summary>
internal sealed class LocalLock(FileLock description, TimeSpan created)
{
    public FileLock Description => description;

    public TimeSpan Created => created;

    public LocalState State { get; set; }

    public TimeSpan NextProbe { get; set; }

    /// <summary>Gets one descriptor for each file written under this path and may still have writers.</summary>
    public List<OpenedFile> Files { get; } = [];

    /// <summary>Gets the opens that wait for the coordinator.</summary>
    public List<OpenedFile> Waiting { get; } = [];

    public bool Tracks(OpenedFile file) => Files.Exists(file.IsSameFile);

    /// <summary>Takes over the descriptor of an open that has been answered.</summary>
    public void Track(OpenedFile file)
    {
        if (Tracks(file))
            file.Dispose();
        else
            Files.Add(file);
    }

    public LockMessage ToMessage(MessageKind kind)
    {
        var file = Files.Concat(Waiting).FirstOrDefault();
        return LockMessage.Of(kind, description) with
        {
            IsClosed = State == LocalState.Closed,
            Device = file?.Device ?? 0,
            Inode = file?.Inode ?? 0,
        };
    }
}
