using Holdfast.Protection.Databases.Postgres.Replicated;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>
/// The file that marks a data directory as a restored copy. It protects the source's chain even when the server is
/// started with <c>archive_mode=on</c> on its command line, which no configuration file overrides.
/// </summary>
internal static class CopyMarker
{
    /// <summary>The fact with the marker's content in a base backup of a copy.</summary>
    public const string Fact = "copy-of";

    public static string PathIn(string dataFolder) => Path.Combine(dataFolder, DataFolderFilter.OwnFolder, "copy-of");

    /// <summary>The name of the database that a directory is a copy of, or null.</summary>
    public static string? SourceOf(string dataFolder) =>
        File.Exists(PathIn(dataFolder)) ? File.ReadAllText(PathIn(dataFolder)) : null;

    public static HoldfastException Refusal(string dataFolder) =>
        new(
            ErrorKind.Conflict,
            "database.is-copy",
            $"'{dataFolder}' is a restored copy of '{SourceOf(dataFolder)}' and must not add to its backups.",
            MemberDirectory.IsMember(dataFolder)
                ? "Back it up under another name. A role that continues the source's backups needs --replace-source."
                : $"If it has replaced the source, or has its own name and spool, delete {PathIn(dataFolder)} "
                    + "and turn archive_mode on."
        );
}
