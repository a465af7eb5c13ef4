using Holdfast.Contracts.Nodes;
using Holdfast.Management.Api;

namespace Holdfast.Management.Vaults;

/// <summary>Describes the dry run of a database restore or dump.</summary>
internal static class DatabasePreviewText
{
    /// <exception cref="HoldfastException"><c>database.node-too-old</c>, which also stops the real restore.</exception>
    public static string Describe(DatabaseWanted database, DatabasePreview plan)
    {
        var wal = plan.Logs == 1 ? "1 WAL file" : $"{plan.Logs} WAL files";
        var source = $"from base backup {plan.Base[..8]} of {plan.BaseTime:u} and {wal}";
        List<string> sentences = database.Only is { } only
            ? [$"Database {only} of {database.Name} is dumped {source}, using a temporary server."]
            : [$"{database.Name} is restored {source}.", .. plan.Notes ?? throw NodeTooOld()];
        sentences.AddRange((plan.Warnings ?? []).Select(warning => "Warning: " + warning));
        sentences.Add("Nothing was changed.");
        if (plan.StartCommand is { } start)
            sentences.Add($"After the restore, start the server with: {start}");
        return string.Join(' ', sentences);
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
