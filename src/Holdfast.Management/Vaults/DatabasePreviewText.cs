using Holdfast.Agent.Api;
using Holdfast.Management.Api;

namespace Holdfast.Management.Vaults;

/// <summary>Describes the dry run of a database restore or dump.</summary>
internal static class DatabasePreviewText
{
    // A node of the previous release sends no notes.
    private const string OlderNode =
        "Warning: This node runs an older version, which does not isolate a restored server from its source. "
        + "Restore on an upgraded node.";

    public static string Describe(DatabaseWanted database, DatabasePreview plan)
    {
        var wal = plan.Logs == 1 ? "1 WAL file" : $"{plan.Logs} WAL files";
        var source = $"from base backup {plan.Base[..8]} of {plan.BaseTime:u} and {wal}";
        List<string> sentences = database.Only is { } only
            ? [$"Database {only} of {database.Name} is dumped {source}, using a temporary server."]
            : [$"{database.Name} is restored {source}.", .. plan.Notes ?? [OlderNode]];
        sentences.AddRange((plan.Warnings ?? []).Select(warning => "Warning: " + warning));
        sentences.Add("Nothing was changed.");
        if (plan.StartCommand is { } start) sentences.Add($"After the restore, start the server with: {start}");
        return string.Join(' ', sentences);
    }
}
