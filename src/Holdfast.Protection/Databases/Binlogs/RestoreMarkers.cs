namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>Files in a restored directory that protect the source's chain, whatever options start it.</summary>
internal static class RestoreMarkers
{
    private const string CopyOf = "holdfast-copy-of";
    private const string RestoreId = "holdfast-restore-id";

    /// <param name="copyOf">The source's name; null for its replacement.</param>
    public static void Write(string data, string? copyOf, FileOwner owner)
    {
        RestoreFiles.Write(Path.Combine(data, RestoreId), Guid.NewGuid().ToString("n"), owner);
        File.Delete(Path.Combine(data, CopyOf));
        if (copyOf is not null)
            RestoreFiles.Write(Path.Combine(data, CopyOf), copyOf, owner);
    }

    /// <summary>Null if the directory does not come from a restore.</summary>
    public static string? RestoreIdOf(string data) => Read(Path.Combine(data, RestoreId));

    /// <exception cref="HoldfastException"><c>database.is-copy</c></exception>
    public static void RefuseCopy(string data, string name)
    {
        var marker = Path.Combine(data, CopyOf);
        if (Read(marker) == name)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "database.is-copy",
                $"'{data}' is a restored copy of '{name}' and must not add to its backups.",
                $"Back it up under another name. If it has replaced the source, delete {marker}."
            );
    }

    private static string? Read(string path) => File.Exists(path) ? File.ReadAllText(path) : null;
}
