using Holdfast.Protection.Scanning;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases.Files;

/// <summary>A directory of a PostgreSQL server that is read apart from its data directory, and may lie elsewhere.</summary>
/// <param name="Entry">How the data directory names it, such as <c>pg_wal</c> or <c>pg_tblspc/16384</c>.</param>
/// <param name="ResolvedPath">Where its files are; null if the entry leads nowhere.</param>
internal sealed record PostgresPart(string Entry, string? ResolvedPath)
{
    public const string Wal = "pg_wal";
    public const string Global = "global";

    /// <summary>Gets its name in a sentence.</summary>
    public string Description =>
        Entry switch
        {
            Wal => $"its WAL directory {ResolvedPath ?? Entry}",
            Global => $"its directory {ResolvedPath ?? Entry}",
            _ => $"its tablespace {ResolvedPath ?? Entry}",
        };

    /// <summary>Lists them: <c>global</c>, the tablespaces and last the WAL.</summary>
    /// <param name="data">The data directory, without symlinks.</param>
    public static List<PostgresPart> ListOf(string data)
    {
        // Servers of different versions may share a tablespace location.
        var prefix = $"PG_{PostmasterFile.TryReadText($"{data}/PG_VERSION")?.Trim()}_";
        List<PostgresPart> parts = [new(Global, BytePaths.Resolve($"{data}/{Global}"))];
        foreach (
            var entry in Entries($"{data}/pg_tblspc")
                .Where(name => name.All(char.IsAsciiDigit))
                .Select(id => $"pg_tblspc/{id}")
        )
        {
            var own = Entries($"{data}/{entry}").Where(name => name.StartsWith(prefix, StringComparison.Ordinal));
            parts.AddRange(
                own.Select(name => BytePaths.Resolve($"{data}/{entry}/{name}"))
                    .DefaultIfEmpty()
                    .Select(path => new PostgresPart(entry, path))
            );
        }

        // Before version 10 the WAL was in pg_xlog.
        parts.Add(new(Wal, BytePaths.Resolve($"{data}/{Wal}") ?? BytePaths.Resolve($"{data}/pg_xlog")));
        return parts;
    }

    /// <summary>The names in a directory or in a symlink's target; none if there is no such directory.</summary>
    public static List<string> Entries(string directory)
    {
        try
        {
            return BytePaths.TypeOf(directory, follow: true) == NodeType.Directory
                ? DirectoryListing.Read(LinuxPath.Of($"{directory}/."))
                : [];
        }
        catch (LinuxError)
        {
            return [];
        }
    }
}
