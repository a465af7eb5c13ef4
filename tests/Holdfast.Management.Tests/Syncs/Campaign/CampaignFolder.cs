using System.Text;

namespace Holdfast.Management.Tests.Syncs.Campaign;

/// <summary>A directory with its data and its <c>.holdfast</c>. It keeps its identity when it is moved.</summary>
internal sealed class CampaignFolder(string name, string path)
{
    public string Name => name;

    public string Path { get; private set; } = path;

    /// <summary>Gets or sets whether it is a disk in rotation, whose changes are synced when it returns.</summary>
    public bool IsRotatedOut { get; set; }

    private string Outside => $"{Path}.outside";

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
    /// <returns>What it overwrote, even if the sync delivered that at the last moment; and its own time.</returns>
    public (string? Replaced, DateTime Modified) Write(string file, string content)
    {
        while (true)
        {
            if (
                OrDefault(() => File.Open(this[file], FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite)) is
                { } open
            )
            {
                using var reader = new StreamReader(open);
                var replaced = reader.ReadToEnd();
                open.SetLength(0);
                open.Write(Encoding.UTF8.GetBytes(content));
                open.Flush();
                return (replaced, File.GetLastWriteTimeUtc(open.SafeFileHandle));
            }

            File.WriteAllText(Outside, content);
            var (modified, directory) = (
                File.GetLastWriteTimeUtc(Outside),
                System.IO.Path.GetDirectoryName(this[file])!
            );
            TestProcess.Run("chown", "nobody:", Outside).Succeeded();
            if (!Directory.Exists(directory))
                TestProcess.Run("install", "-d", "-o", "nobody", directory).Succeeded();
            try
            {
                File.Move(Outside, this[file]);
                return (null, modified);
            }
            catch (IOException) when (File.Exists(this[file]))
            {
                // The sync has just created it.
            }
        }
    }

    /// <returns>What it deleted; null if there was no such file.</returns>
    public string? Delete(string file) =>
        OrDefault(() =>
        {
            File.Move(this[file], Outside, overwrite: true);
            var content = File.ReadAllText(Outside);
            File.Delete(Outside);
            return content;
        });

    public void GiveStateTo(string account)
    {
        if (Directory.Exists(this[".holdfast"]))
            TestProcess.Run("chown", "-R", account, this[".holdfast"]).Succeeded();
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
