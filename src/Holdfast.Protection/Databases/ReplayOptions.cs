namespace Holdfast.Protection.Databases;

/// <summary>What an administrator changes about the replay of a binary log.</summary>
/// <param name="SkipGtids">The transactions to skip, each as a GTID or as <c>FILE:OFFSET</c>.</param>
/// <param name="SkipTables">The tables whose changes are skipped, each as <c>DATABASE.TABLE</c>.</param>
/// <param name="ServerOptions">Further options of the server, each as <c>NAME</c> or <c>NAME=VALUE</c>.</param>
public sealed record ReplayOptions(
    IReadOnlyList<string> SkipGtids,
    IReadOnlyList<string> SkipTables,
    IReadOnlyList<string> ServerOptions
)
{
    public static ReplayOptions None { get; } = new([], [], []);

    /// <summary>Gets whether rows may be replayed from statements, whose result can differ from the source's.</summary>
    public bool AcceptsStatements { get; init; }

    public bool IsEmpty => SkipGtids.Count + SkipTables.Count + ServerOptions.Count == 0;
}
