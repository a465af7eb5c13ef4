namespace Holdfast.Volumes;

/// <param name="Members">Every node whose lease has not ended. The session of any other node is ended.</param>
public sealed record VolumeServerOptions(IReadOnlyCollection<VolumeMember> Members, Action<string> Log)
{
    /// <summary>Gets the only node that has access, or null for all.</summary>
    public string? MaintenanceNode { get; init; }

    /// <summary>Gets how long a new server waits for a member to reclaim its locks and replay its writes.</summary>
    public TimeSpan ReclaimTimeout { get; init; } = TimeSpan.FromSeconds(30);

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Gets an action that runs between a change and its record, where tests fail the disk.</summary>
    internal Action BeforeRecord { get; init; } = () => { };

    /// <summary>Gets the interval of the checkpoints that no client has asked for.</summary>
    internal TimeSpan CheckpointInterval { get; init; } = TimeSpan.FromSeconds(5);
}
