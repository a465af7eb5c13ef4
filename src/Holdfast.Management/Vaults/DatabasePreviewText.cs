using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Management.Vaults;

/// <summary>Describes the dry run of a database restore or dump.</summary>
internal static class DatabasePreviewText
{
    /// <exception cref="HoldfastException"><c>database.node-too-old</c>, which also stops the real restore.</exception>
    public static string Describe(DatabaseWanted database, DatabaseRestoreInfo plan)
    {
        var summary = $"{database.Name} is restored {Source(plan.Base, plan.BaseTime, plan.Logs)}.";
        var start = plan.StartCommand is { } command ? $" After the restore, start the server with: {command}" : "";
        return Join([summary, .. plan.Notes ?? throw NodeTooOld()], plan.Warnings) + start;
    }

    public static string Describe(DatabaseWanted database, DatabaseDumpInfo plan)
    {
        var source = Source(plan.Base, plan.BaseTime, plan.Logs);
        return Join(
            [$"Database {database.Only} of {database.Name} is dumped {source}, using a temporary server."],
            plan.Warnings
        );
    }

    private static string Source(string snapshot, DateTimeOffset time, int logs) =>
        $"from base backup {snapshot[..8]} of {time:u} and {Plural.Of(logs, "WAL file")}";

    private static string Join(string[] sentences, IReadOnlyList<string>? warnings) =>
        string.Join(
            ' ',
            [.. sentences, .. (warnings ?? []).Select(text => "Warning: " + text), "Nothing was changed."]
        );

    // A node of the first release sends no notes.
    private static HoldfastException NodeTooOld() =>
        new(
            ErrorKind.Conflict,
            "database.node-too-old",
            "This node runs an older version, whose restored servers archive into the source's backups.",
            "Choose an upgraded node. To replace the source on this one, run 'holdfast database restore' there."
        );
}
