namespace Holdfast.Management.Tests.Syncs.Campaign;

/// <summary>A directory with its data and its <c>.holdfast</c>. It keeps its identity when it is moved.</summary>
internal sealed class CampaignFolder(string name, string path)
{
    public string Name => name;

    public string Path { get; private set; } = path;

    /// <summary>Gets or sets whether it is a disk in rotation, whose changes are synced when it returns.</summary>
    public bool IsRotatedOut { get; set; }

    public string this[string file] => System.IO.Path.Join(Path, file);

    public void MoveTo(string target)
    {
        Directory.Move(Path, target);
        Path = target;
    }

    /// <summary>Returns the content of each file that a user sees.</summary>
    public Dictionary<string, string> ReadAll() =>
        new[] { Path, this["reports"] }
            .SelectMany(directory => OrDefault(() => Directory.GetFiles(directory)) ?? [])
            .Select(file => System.IO.Path.GetRelativePath(Path, file))
            .Select(file => (File: file, Content: Read(file)))
            .Where(found => found.Content is not null)
            .ToDictionary(found => found.File, found => found.Content!);

    public string? Read(string file) => OrDefault(() => File.ReadAllText(this[file]));

    public DateTime ModifiedAt(string file) => File.GetLastWriteTimeUtc(this[file]);

    /// <summary>Writes a file in place. A new one belongs to nobody, so that either account can sync it.</summary>
    public void Write(string file, string content)
    {
        if (File.Exists(this[file]))
        {
            File.WriteAllText(this[file], content);
            return;
        }

        var staged = $"{Path}.new";
        File.WriteAllText(staged, content);
        TestProcess.Run("chown", "nobody:", staged).Succeeded();
        TestProcess.Run("install", "-d", "-o", "nobody", System.IO.Path.GetDirectoryName(this[file])!).Succeeded();
        File.Move(staged, this[file], overwrite: true);
    }

    public override string ToString() => name;

    // The sync may remove a file or directory at any time.
    private static T? OrDefault<T>(Func<T> read)
        where T : class
    {
        try
        {
            return read();
        }
        catch (IOException error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }
}
