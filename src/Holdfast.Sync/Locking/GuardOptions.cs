using Holdfast.Sync.Model;

namespace Holdfast.Sync.Locking;

internal sealed record GuardOptions(string Root)
{
    /// <summary>Gets the filter, which is told whether the path is a directory.</summary>
    public Func<SyncPath, bool, bool>? IsExcluded { get; init; }

    /// <summary>Gets the process whose opens are never delayed or denied.</summary>
    public int? EndpointProcessId { get; init; }

    /// <summary>Gets what is called each time the guard's thread proves that it still answers.</summary>
    public Action? Heartbeat { get; init; }

    public LockTiming Timing { get; init; } = new();

    public TimeProvider Time { get; init; } = TimeProvider.System;
}
