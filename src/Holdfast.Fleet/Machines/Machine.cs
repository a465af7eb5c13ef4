using System.Collections.Immutable;
using Holdfast.Contracts.Fleet;
using Holdfast.Fleet.Storage;

namespace Holdfast.Fleet.Machines;

/// <summary>A machine's directory, and its state in memory. Every change is made under <see cref="Sync"/>.</summary>
internal sealed class Machine
{
    public Machine(string directory, MachineRecord record, MachineContact? contact)
    {
        (Name, Directory, Record) = (Path.GetFileName(directory), directory, record);
        var isCurrent = contact?.Time >= record.Enrolled;
        (LastContact, Claims) = isCurrent ? (contact!.Time, contact.Claims) : (record.Enrolled, record.Claims);
        Vault = new(Name, Path.Join(directory, "vault"), contact?.VaultBytes ?? 0);
    }

    public string Name { get; }

    public string Directory { get; }

    public Lock Sync { get; } = new();

    public MachineRecord Record { get; private set; }

    public MachineVault Vault { get; }

    public DateTimeOffset? LastContact { get; set; }

    public MachineClaims? Claims { get; set; }

    /// <summary>Gets or sets the progress of the open run.</summary>
    public (long? Done, long? Total) Progress { get; set; }

    public bool IsCheckRepeated { get; set; }

    public DateTimeOffset? PruneWaitsSince { get; set; }

    public RateLimit Messages { get; } = new(FleetLimits.MessageBurst, FleetLimits.MessageInterval);

    public RateLimit SnapshotUploads { get; } = new(FleetLimits.SnapshotBurst, FleetLimits.SnapshotInterval);

    private string ArrivalsPath => Path.Join(Directory, "arrivals.json");

    private string RunsPath => Path.Join(Directory, "runs.json");

    public static string RecordPath(string directory) => Path.Join(directory, "machine.json");

    public void Update(Func<MachineRecord, MachineRecord> change)
    {
        lock (Sync)
        {
            var changed = change(Record);
            RecordFile.Write(RecordPath(Directory), changed, StoredJson.Default.MachineRecord);
            Record = changed;
        }
    }

    public void UpdateMaintenance(Func<MaintenanceRecord, MaintenanceRecord> change) =>
        Update(record => record with { Maintenance = change(record.Maintenance) });

    /// <summary>Locks the machine out at once, even if the disk then refuses the record.</summary>
    public void Revoke()
    {
        lock (Sync)
        {
            Record = Record with { IsRevoked = true, CredentialHash = null, Token = null, Restore = null };
            Vault.AbortRequests();
            Update(record => record);
        }
    }

    /// <summary>Reads the arrivals, oldest first. They are not kept in memory, because there can be many.</summary>
    public ImmutableList<Arrival> ReadArrivals() =>
        RecordFile.Read(ArrivalsPath, StoredJson.Default.ImmutableListArrival) ?? [];

    public void UpdateArrivals(Func<ImmutableList<Arrival>, ImmutableList<Arrival>> change)
    {
        lock (Sync)
            RecordFile.Write(ArrivalsPath, change(ReadArrivals()), StoredJson.Default.ImmutableListArrival);
    }

    /// <summary>Reads the finished runs, newest first.</summary>
    public ImmutableList<FleetRun> ReadRuns() =>
        RecordFile.Read(RunsPath, StoredJson.Default.ImmutableListFleetRun) ?? [];

    public void AddRun(FleetRun run, string output)
    {
        lock (Sync)
        {
            var runs = ReadRuns().RemoveAll(other => other.Id == run.Id).Insert(0, run);
            RecordFile.CreateDirectory(Path.Join(Directory, "logs"));
            File.WriteAllText(LogPath(run), output);
            foreach (var old in runs.Skip(FleetLimits.Runs))
                File.Delete(LogPath(old));
            RecordFile.Write(RunsPath, [.. runs.Take(FleetLimits.Runs)], StoredJson.Default.ImmutableListFleetRun);
        }
    }

    public string ReadLog(string runId) =>
        ReadRuns().Find(run => run.Id == runId) is { } found && File.Exists(LogPath(found))
            ? File.ReadAllText(LogPath(found))
        : Record.Run?.Id == runId ? ""
        : throw FleetErrors.RunNotFound(Name);

    private string LogPath(FleetRun run) => Path.Join(Directory, "logs", $"{run.Id}.log");
}
