namespace Holdfast.Cluster.Settings;

/// <summary>The record that a recovery put the data of an earlier time into service (ADR 168).</summary>
/// <param name="Items">
/// Each is <c>host:NAME</c>, <c>volume:ROLE/RESOURCE</c>, or <c>vm:ROLE@</c> and one of those.
/// </param>
/// <param name="Point">The time of that data.</param>
public sealed record RecoveryFork(IReadOnlyList<string> Items, DateTimeOffset Point)
{
    public const int SinceFormat = 5;

    /// <summary>A cluster keeps this many, which bounds the size of its settings.</summary>
    public const int MostKept = 32;

    public int Version { get; init; } = 1;

    /// <summary>Gets when it was recorded. The agent sets it.</summary>
    public DateTimeOffset At { get; init; }
}
