using System.Text.RegularExpressions;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>Chooses what a temporary server preloads. Some extensions refuse every statement without it.</summary>
internal static partial class PreloadedLibraries
{
    public const string Fact = "preloaded";

    private static readonly string[] Directories = ["../lib", "../lib/postgresql", "../lib64/pgsql"];

    /// <summary>Returns those installed with the programs. A recorded path could lead into the backup.</summary>
    public static string Installed(DatabaseFacts backup, string programs) =>
        string.Join(
            ',',
            from entry in backup.Detail(Fact)?.Split(',') ?? []
            let name = Library().Match(entry.Trim(' ', '"')).Groups["name"].Value
            where Directories.Any(directory => File.Exists(Path.Join(programs, directory, $"{name}.so")))
            select name
        );

    [GeneratedRegex(@"\A(\$libdir/)?(?<name>\w[\w.-]*?)(\.so)?\z")]
    private static partial Regex Library();
}
