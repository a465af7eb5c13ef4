namespace Holdfast.Linux.Mounts;

/// <summary>Reads the state of a mounted ext2, ext3 or ext4 from <c>/sys</c>, without touching its disk.</summary>
/// <param name="deviceNumber">Major and minor number of its device, such as <c>8:1</c>.</param>
public sealed class ExtStatus(string deviceNumber)
{
    private readonly string _directory = Path.Join(
        "/sys/fs/ext4",
        Path.GetFileName(new FileInfo($"/sys/dev/block/{deviceNumber}").LinkTarget)
    );

    /// <summary>Returns how many errors the file system has recorded, or null if that is unknown.</summary>
    public long? ReadErrorCount() => long.TryParse(Read("errors_count"), out var count) ? count : null;

    /// <summary>Returns true only if the file system is known to have no journal.</summary>
    public bool LacksJournal() => Read("journal_task")?.StartsWith("<none>", StringComparison.Ordinal) == true;

    private string? Read(string attribute)
    {
        try
        {
            return File.ReadAllText(Path.Join(_directory, attribute));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null; // It is another file system, it was unmounted meanwhile, or /sys is not available.
        }
    }
}
