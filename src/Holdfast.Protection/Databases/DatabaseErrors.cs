namespace Holdfast.Protection.Databases;

/// <summary>Answers that several parts give.</summary>
internal static class DatabaseErrors
{
    public static HoldfastException Unreachable(string name, string said, Exception? inner = null) =>
        new(ErrorKind.Unavailable, "database.unreachable", $"Cannot connect to database '{name}': {said}", "Check that the server is running and that the data directory and user are correct.", inner);

    public static HoldfastException FolderNotEmpty(string folder) =>
        new(ErrorKind.Conflict, "database.folder-not-empty", $"The directory '{folder}' is not empty.", "Choose an empty or new directory. A restore never overwrites a database.");

    public static HoldfastException FileExists(string file) => new(ErrorKind.Conflict, "file.exists", $"The file '{file}' already exists.", "Choose another name.");

    public static HoldfastException NoFolder(string file) => new(ErrorKind.NotFound, "file.no-folder", $"The directory for '{file}' does not exist.", "Create it or choose another path.");

    public static HoldfastException Damaged(DatabaseSnapshot snapshot, string what) =>
        new(ErrorKind.Conflict, "database.backup-damaged", $"The backup {snapshot.Snapshot.ShortId} of '{snapshot.Facts.Name}' cannot be used: {what}.", "Choose another backup with --base, and run: holdfast vault check");
}
