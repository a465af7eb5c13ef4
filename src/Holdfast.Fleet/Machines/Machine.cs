using System.Collections.Immutable;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.Jobs;
using Holdfast.Fleet.Clones;
using Holdfast.Fleet.Protocol;
using Holdfast.Fleet.Storage;

namespace Holdfast.Fleet.Machines;

/// <summary>A machine's directory, and its state in memory. Every change is made under <see cref="Sync"/>.</summary>
internal sealed class Machine
{
    private readonly TimeProvider _time;

    public Machine(
        string directory,
        MachineRecord record,
        MachineContact? contact,
        TimeProvider time,
        string? damage = null
    )
    {
        (_time, Damage) = (time, damage);
        (Name, Directory, Record) = (Path.GetFileName(directory), directory, record);
        var isCurrent = contact?.Time >= record.Enrolled;
        (LastContact, Claims) = isCurrent ? (contact!.Time, contact.Claims) : (record.Enrolled, record.Claims);
        Pollers = new(Claims?.Hostname ?? "", LastContact ?? default);
        Vault = new(Name, Path.Join(directory, "vault"), contact?.VaultBytes ?? 0);
    }

    public string Name { get; }

    public string Directory { get; }

    public Lock Sync { get; } = new();

    public MachineRecord Record { get; private set; }

    /// <summary>Gets why <see cref="Record"/> is only a placeholder; null if the record was read.</summary>
    public string? Damage { get; private set; }

    public MachineVault Vault { get; }

    public DateTimeOffset? LastContact { get; set; }

    public MachineClaims? Claims { get; set; }

    public PollTracker Pollers { get; set; }

    /// <summary>Gets or sets the progress of the open run.</summary>
    public (long? Done, long? Total) Progress { get; set; }

    public DateTimeOffset? RepairWaitsSince { get; set; }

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
            if (Damage is not null)
                throw FleetErrors.MachineDamaged(Name);
            var changed = change(Record);
            RecordFile.Write(RecordPath(Directory), changed, StoredJson.Default.MachineRecord);
            Record = changed;
        }
    }

    public void UpdateMaintenance(Func<MaintenanceRecord, MaintenanceRecord> change) =>
        Update(record => record with { Maintenance = change(record.Maintenance) });

    /// <summary>Records what a repair did, if anything.</summary>
    public void NoteRepair(IReadOnlyList<string> actions)
    {
        if (actions.Count == 0)
            return;
        var note = new RepairNote(_time.GetUtcNow(), UntrustedText.Line(string.Join(' ', actions), 1000));
        UpdateMaintenance(record => record with { Repairs = [.. (record.Repairs ?? []).TakeLast(9), note] });
    }

    public CopyRecord CopyAt(JobVault vault) => Record.Maintenance.CopyAt(vault.Location);

    public void UpdateCopy(JobVault vault, Func<CopyRecord, CopyRecord> change) =>
        UpdateMaintenance(record =>
            record with
            {
                Copies = (record.Copies ?? []).SetItem(vault.Location, change(CopyAt(vault))),
            }
        );

    /// <summary>Locks the machine out at once, even if the disk then refuses the record.</summary>
    public void Revoke()
    {
        lock (Sync)
        {
            DiscardDamagedRecord();
            Record = Record with { IsRevoked = true, CredentialHash = null, Token = null, Restore = null };
            Vault.AbortRequests();
            Update(record => record);
        }
    }

    /// <summary>Replaces an unreadable record with that of a revoked machine.</summary>
    public void DiscardDamagedRecord()
    {
        lock (Sync)
        {
            if (Damage is null)
                return;
            if (Record.Id.Length == 0)
                throw FleetErrors.MachineDamaged(Name);
            var lastArrival = ReadArrivals().LastOrDefault()?.Time;
            RecordFile.SetAside(RecordPath(Directory));
            Damage = null;
            Update(record => record with { LastArrival = lastArrival });
        }
    }

    /// <summary>Reads the arrivals, oldest first. They are not kept in memory, because there can be many.</summary>
    public ImmutableList<Arrival> ReadArrivals() =>
        ReadOrRebuild(
            ArrivalsPath,
            StoredJson.Default.ImmutableListArrival,
            isExpected: Record.LastArrival is not null,
            () => [.. Vault.ListSnapshots().Select(Vault.RecoverArrival).OrderBy(arrival => arrival.Time)],
            "The earlier snapshots are kept until you delete them."
        );

    public void UpdateArrivals(Func<ImmutableList<Arrival>, ImmutableList<Arrival>> change)
    {
        lock (Sync)
            WriteArrivals(change(ReadArrivals()));
    }

    public void WriteArrivals(ImmutableList<Arrival> arrivals) =>
        RecordFile.Write(ArrivalsPath, arrivals, StoredJson.Default.ImmutableListArrival);

    /// <summary>Reads the finished runs, newest first.</summary>
    public ImmutableList<FleetRun> ReadRuns() =>
        ReadOrRebuild(
            RunsPath,
            StoredJson.Default.ImmutableListFleetRun,
            isExpected: false,
            () => [],
            "The earlier runs are no longer listed."
        );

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

    private ImmutableList<T> ReadOrRebuild<T>(
        string path,
        JsonTypeInfo<ImmutableList<T>> type,
        bool isExpected,
        Func<ImmutableList<T>> rebuild,
        string consequence
    )
    {
        lock (Sync)
        {
            List<string> warnings = [];
            var list = RecordFile.TryRead(path, type, warnings);
            if (list is not null || (warnings.Count == 0 && !isExpected))
                return list ?? [];

            list = rebuild();
            if (Damage is not null)
                return list;
            var notice = new TaskResult(_time.GetUtcNow(), $"{path} was damaged or missing. {consequence}");
            UpdateMaintenance(record => record with { Rebuild = notice });
            RecordFile.SetAside(path);
            RecordFile.Write(path, list, type);
            return list;
        }
    }

    private string LogPath(FleetRun run) => Path.Join(Directory, "logs", $"{run.Id}.log");
}
