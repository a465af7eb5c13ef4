using Holdfast.Linux.Files;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>The folder in which PostgreSQL's <c>archive_command</c> leaves the log until a log backup has stored it.</summary>
/// <param name="folder">The folder, on the machine of the server.</param>
public sealed class WalSpool(string folder)
{
    /// <summary>Gets the folder.</summary>
    public string Folder { get; } = Path.GetFullPath(folder);

    /// <summary>The files that are whole, in the order of their names: timeline by timeline, segment by segment.</summary>
    public IReadOnlyList<string> List() =>
        Directory.Exists(Folder) ? [.. Directory.EnumerateFiles(Folder).Select(path => Path.GetFileName(path)).Where(WalFiles.IsArchived).Order(StringComparer.Ordinal)] : [];

    /// <summary>Refuses a missing or unreadable spool: a disk that is not mounted must not look like an idle database.</summary>
    /// <exception cref="HoldfastException"><c>database.spool-missing</c>, <c>file.forbidden</c></exception>
    public void RequireExists()
    {
        try
        {
            if (List().Count > 0 || Directory.Exists(Folder)) return;
        }
        catch (UnauthorizedAccessException denied)
        {
            throw new HoldfastException(ErrorKind.Forbidden, "file.forbidden", $"Cannot read '{Folder}': permission denied.",
                "Run the WAL backup as the user that owns the spool. In a job or policy, set 'user'.", denied);
        }

        throw new HoldfastException(ErrorKind.NotFound, "database.spool-missing", $"The WAL spool '{Folder}' does not exist.",
            "Check that archive_command names the same directory and that its disk is mounted.");
    }

    /// <summary>Where a file of the spool is.</summary>
    public string PathOf(string name) => Path.Combine(Folder, name);

    /// <summary>Removes files that are stored elsewhere now.</summary>
    public void Remove(IEnumerable<string> names)
    {
        foreach (var name in names) File.Delete(PathOf(name));
        DurableFolder.Sync(Folder);
    }
}
