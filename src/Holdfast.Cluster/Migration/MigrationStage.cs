namespace Holdfast.Cluster.Migration;

/// <summary>The progress of a live migration. Any stage before <see cref="HandedOver"/> can fail.</summary>
public enum MigrationStage
{
    /// <summary>The planner has chosen the target.</summary>
    Requested,

    /// <summary>The target's qemu accepts the guest's memory.</summary>
    Listening,

    /// <summary>The target has a complete, paused copy of the guest.</summary>
    Received,

    /// <summary>The source has given the guest up and never resumes it.</summary>
    HandedOver,

    /// <summary>The guest stays on the source, and the target discards its copy.</summary>
    Failed,
}
