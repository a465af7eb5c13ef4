namespace Holdfast.Volumes.Server;

/// <summary>One mount on one node. It outlasts connections and servers.</summary>
internal sealed class Session(Seat seat, VolumeMember member)
{
    private volatile bool _isAwaited;

    public Seat Seat => seat;

    public VolumeMember Member => member;

    /// <summary>Gets or sets whether it comes from an earlier server, and has not finished its replay.</summary>
    public bool IsAwaited
    {
        get => _isAwaited;
        set => _isAwaited = value;
    }

    /// <summary>Gets or sets the ID of its latest resume. A request with a lower one may have run before.</summary>
    public ulong ResumeId { get; set; }

    public ServerConnection? Connection { get; set; }

    /// <summary>Closes the connection, and waits until none of its requests is running.</summary>
    public Task DisconnectAsync() => Connection?.CloseAsync() ?? Task.CompletedTask;
}
