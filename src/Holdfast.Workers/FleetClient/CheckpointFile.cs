using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Holdfast.Protection.Backups;
using Holdfast.Workers.Jobs;

namespace Holdfast.Workers.FleetClient;

/// <summary>
/// The checkpoint of one fleet job's unfinished backup. It is only a cache: the walk confirms that each file in it is
/// unchanged and that the vault still has its data.
/// </summary>
internal sealed class CheckpointFile(MachineDirectory directory, string job, Action<string> warn)
{
    private readonly string _name = Path.Join(
        MachineDirectory.Cache,
        $"checkpoint-v1-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(job)))[..16]}"
    );

    /// <summary>Gets whether this run has saved a checkpoint.</summary>
    public bool HasAdvanced { get; private set; }

    public BackupCheckpoint? Read()
    {
        BackupCheckpoint? checkpoint = null;
        var type = BackupCheckpointJson.Default.BackupCheckpoint;
        if (directory.Has(_name))
            Try("read", () => checkpoint = JsonSerializer.Deserialize(directory.Read(_name), type));
        return checkpoint;
    }

    public ValueTask WriteAsync(BackupCheckpoint checkpoint)
    {
        Try("saved", () =>
        {
            Directory.CreateDirectory(directory[MachineDirectory.Cache]);
            directory.Write(_name, JsonSerializer.Serialize(checkpoint, BackupCheckpointJson.Default.BackupCheckpoint));
            HasAdvanced = true;
        });
        return ValueTask.CompletedTask;
    }

    public void Delete()
    {
        if (directory.Has(_name))
            Try("deleted", () => File.Delete(directory[_name]));
    }

    // A machine whose disk is full or failing needs its backup most.
    private void Try(string action, Action access)
    {
        try
        {
            access();
        }
        catch (Exception error)
            when (error is HoldfastException or IOException or UnauthorizedAccessException or JsonException)
        {
            warn($"The checkpoint could not be {action}, so files may be read again. {error.Message}");
        }
    }
}
