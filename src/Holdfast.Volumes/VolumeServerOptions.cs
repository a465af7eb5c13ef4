namespace Holdfast.Volumes;

/// <param name="Members">Every node whose lease has not ended. The session of any other node is ended.</param>
public sealed record VolumeServerOptions(IReadOnlyCollection<VolumeMember> Members, Action<string> Log)
{
    internal static readonly TimeSpan DefaultPauseAfterRecall = TimeSpan.FromSeconds(5);

    /// <summary>Gets the only node that has access, or null for all.</summary>
    public string? MaintenanceNode { get; init; }

    /// <summary>Gets how long a new server waits for a member to reclaim its locks and replay its writes.</summary>
    public TimeSpan ReclaimTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Gets the host's version of the members. Clients are told it once the sessions of all other nodes have durably
    /// ended.
    /// </summary>
    public long FenceRevision { get; init; }

    /// <summary>
    /// Gets whether no server before record format 3 can follow this one. Only then does it grant delegations and
    /// change metadata concurrently.
    /// </summary>
    public bool HasFormat3 { get; init; }

    /// <summary>Gets how long a file that was recalled is not delegated again.</summary>
    internal TimeSpan PauseAfterRecall { get; init; } = DefaultPauseAfterRecall;

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Gets an action that runs between a change and its record, where tests fail the disk.</summary>
    internal Action BeforeRecord { get; init; } = () => { };

    /// <summary>Gets the interval of the checkpoints that no client has asked for.</summary>
    internal TimeSpan CheckpointInterval { get; init; } = TimeSpan.FromSeconds(5);
}
