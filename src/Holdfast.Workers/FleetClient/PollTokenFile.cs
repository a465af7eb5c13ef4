namespace Holdfast.Workers.FleetClient;

/// <summary>The token for the next poll, by which the server notices clones. Backups work without it.</summary>
internal sealed class PollTokenFile(MachineDirectory directory, Action<string> warn)
{
    private const string Name = $"{MachineDirectory.Cache}/poll-token-v1";
    private const string None = "none";

    private bool _hasWarned;

    public string Read()
    {
        try
        {
            var text = directory.Has(Name) ? directory.Read(Name).Trim() : None;
            return text.Length is > 0 and <= 100 && !text.Any(char.IsControl) ? text : None;
        }
        catch (HoldfastException)
        {
            return None;
        }
    }

    public void Write(string token)
    {
        try
        {
            Directory.CreateDirectory(directory[MachineDirectory.Cache]);
            directory.Write(Name, token);
            _hasWarned = false;
        }
        catch (Exception error) when (error is HoldfastException or IOException or UnauthorizedAccessException)
        {
            if (!_hasWarned)
                warn($"The poll token could not be saved. {error.Message}");
            _hasWarned = true;
        }
    }
}
