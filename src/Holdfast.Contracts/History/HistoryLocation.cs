namespace Holdfast.Contracts.History;

/// <summary>The management service's document that says which database roles hold history.</summary>
/// <param name="Database">The role in use; null for SQLite.</param>
/// <param name="Target">The role that replaces it as soon as it accepts connections.</param>
/// <param name="Former">The roles that were in use and whose history is not copied yet.</param>
public sealed record HistoryLocation(string? Database, string? Target, IReadOnlyList<string> Former)
{
    public const string Document = "history";

    public static HistoryLocation Default { get; } = new(null, null, []);

    /// <summary>The location after a switch to a role, or to SQLite for null.</summary>
    public HistoryLocation SwitchedTo(string? database) =>
        new(database, null, [.. Former.Append(Database).OfType<string>().Distinct().Where(name => name != database)]);
}
