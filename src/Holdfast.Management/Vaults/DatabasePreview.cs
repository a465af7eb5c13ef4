using Holdfast.Contracts.Databases;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Vaults;

namespace Holdfast.Management.Vaults;

/// <summary>Describes the dry run of a database restore or dump.</summary>
internal static class DatabasePreview
{
    /// <exception cref="HoldfastException"><c>database.node-too-old</c>, which also stops the real restore.</exception>
    public static RestoreAnswer Of(RestoreAsked asked, DatabaseRestoreInfo plan)
    {
        var summary = $"{asked.Database!.Name} is restored {Source(plan.Base, plan.BaseTime, plan.Logs, plan.Engine)}.";
        var start = plan.StartCommand is { } command ? $" After the restore, start the server with: {command}" : "";
        var answer = Answer([summary, .. plan.Notes ?? throw NodeTooOld()], plan.Warnings, plan.Bytes, plan.Logs);
        return answer with
        {
            Reason = answer.Reason + start,
            Changes = [new(asked.Target, "create", plan.Bytes)],
            Server = plan.Server,
            StartCommand = plan.StartCommand,
            ReusedTimelines = plan.ReusedTimelines,
        };
    }

    public static RestoreAnswer Of(RestoreAsked asked, DatabaseDumpInfo plan)
    {
        var (database, source) = (asked.Database!, Source(plan.Base, plan.BaseTime, plan.Logs, plan.Engine));
        var summary = $"Database {database.Only} of {database.Name} is dumped {source}, using a temporary server.";
        var answer = Answer([summary], plan.Warnings, plan.Bytes, plan.Logs);
        return answer with { Changes = [new(asked.Target, "create", null)], ReusedTimelines = plan.ReusedTimelines };
    }

    private static string Source(string snapshot, DateTimeOffset time, int logs, string? engine) =>
        $"from base backup {snapshot[..8]} of {time:u} and "
        + Plural.Of(logs, $"{EngineCapabilities.LogNameOf(engine)} file");

    private static RestoreAnswer Answer(string[] notes, IReadOnlyList<string>? warnings, long bytes, int logs)
    {
        string[] reason = [.. notes, .. (warnings ?? []).Select(text => "Warning: " + text), "Nothing was changed."];
        var figures = new Dictionary<string, long> { ["bytes"] = bytes, ["logs"] = logs };
        return new(null, null, string.Join(' ', reason), Figures: figures, Notes: notes, Warnings: warnings ?? []);
    }

    // A node of the first release sends no notes.
    private static HoldfastException NodeTooOld() =>
        new(
            ErrorKind.Conflict,
            "database.node-too-old",
            "This node runs an older version, whose restored servers archive into the source's backups.",
            "Choose an upgraded node. To replace the source on this one, run 'holdfast database restore' there."
        );
}
