namespace Holdfast.Sync.Locking;

/// <summary>How <see cref="LockGuardProcess"/> guards a tree. The root may be missing.</summary>
public sealed record LockGuardOptions(string Root)
{
    /// <summary>Gets the sync's exclude patterns. Excluded files are never locked.</summary>
    public IReadOnlyList<string> Excludes { get; init; } = [];

    public IReadOnlyList<string> ExcludesIgnoringCase { get; init; } = [];

    public Action<string>? Warn { get; init; }

    /// <summary>Gets the search for writers outside this PID namespace. The default searches inside it.</summary>
    public FindWriter? FindWriter { get; init; }
}
