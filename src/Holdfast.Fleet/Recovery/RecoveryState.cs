using Holdfast.Fleet.Storage;
using Holdfast.Linux.Files;

namespace Holdfast.Fleet.Recovery;

/// <param name="Restoring">The ID of the fleet whose recovery has not finished writing the directory.</param>
internal sealed record RecoveryRecord(DateTimeOffset Since, bool IsRehearsal, string? Restoring = null);

/// <summary>Pauses retention from a recovery until an administrator declares it complete.</summary>
internal sealed class RecoveryState(string directory)
{
    public const string FileName = "recovery.json";

    public RecoveryRecord? Record { get; private set; } =
        RecordFile.Read(Path.Join(directory, FileName), StoredJson.Default.RecoveryRecord);

    public bool IsPaused => Record is not null;

    public bool IsRehearsal => Record?.IsRehearsal == true;

    public void Save(RecoveryRecord record)
    {
        // It has no secret, and the server's account must be able to read it if root wrote it.
        var path = Path.Join(directory, FileName);
        RecordFile.Write(path, record, StoredJson.Default.RecoveryRecord);
        File.SetUnixFileMode(path, RecordFile.FileMode | UnixFileMode.GroupRead | UnixFileMode.OtherRead);
        Record = record;
    }

    public void RequireRestored()
    {
        if (Record?.Restoring is null)
            return;
        throw new HoldfastException(
            ErrorKind.Conflict,
            "fleet.recovery-unfinished",
            $"The recovery of the fleet into {directory} has not finished.",
            "Run the recovery again. It continues where it stopped."
        );
    }

    public void RequireNoRehearsal()
    {
        if (!IsRehearsal)
            return;
        throw new HoldfastException(
            ErrorKind.Conflict,
            "fleet.rehearsal",
            $"The fleet in {directory} was recovered for a rehearsal, so it must not use the off-site vaults.",
            "For a real recovery, recover the fleet into an empty directory."
        );
    }

    public string Complete()
    {
        if (!IsPaused)
            return "The fleet's retention is not paused.";
        RequireNoRehearsal();
        File.Delete(Path.Join(directory, FileName));
        DurableFolder.Sync(directory, ifSupported: true);
        Record = null;
        return "The fleet's recovery is complete. Retention applies again, also to the off-site copies.";
    }
}
