using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts.Fleet;
using Holdfast.Fleet.Storage;
using Holdfast.Linux.Files;

namespace Holdfast.Fleet.Machines;

/// <summary>The machines in the data directory.</summary>
internal sealed class MachineRegistry
{
    public const string ContactsFile = "contacts.json";
    private const int IdLength = 32;
    private readonly ConcurrentDictionary<string, Machine> _machines = new(StringComparer.Ordinal);
    private readonly string _root;
    private readonly TimeProvider _time;

    public MachineRegistry(string dataDirectory, TimeProvider time, List<string> warnings)
    {
        (_root, _time) = (dataDirectory, time);
        RecordFile.CreateDirectory(MachinesPath);
        RecordFile.CreateDirectory(TemporaryPath);
        var contacts = RecordFile.TryRead(ContactsPath, StoredJson.Default.DictionaryStringMachineContact, warnings);
        foreach (var directory in Directory.EnumerateDirectories(MachinesPath))
        {
            if (!EntityName.IsValid(Path.GetFileName(directory)))
            {
                warnings.Add($"{directory} does not have a machine's name, and is ignored.");
                continue;
            }

            var (record, damage) = Load(directory);
            if (damage is not null)
                warnings.Add(damage);
            var machine = new Machine(directory, record, contacts?.GetValueOrDefault(record.Id), time, damage);
            _machines[machine.Name] = machine;
        }
    }

    public IEnumerable<Machine> All => _machines.Select(entry => entry.Value);

    /// <summary>Gets the directory for machines that are being created or deleted.</summary>
    public string TemporaryPath => Path.Join(_root, "tmp");

    private string MachinesPath => Path.Join(_root, "machines");

    private string ContactsPath => Path.Join(_root, ContactsFile);

    public Machine? Find(string name) => _machines.GetValueOrDefault(name);

    public Machine Get(string name) => Find(name) ?? throw FleetErrors.MachineNotFound(name);

    /// <summary>Creates a machine atomically. The callback gets its ID and the path for its vault.</summary>
    public async Task<Machine> CreateAsync(
        string name,
        Func<string, string, Task> createVault,
        Func<MachineRecord, MachineRecord>? initialize = null
    )
    {
        if (_machines.Count >= FleetLimits.Machines)
            throw FleetErrors.Invalid($"The fleet already has {FleetLimits.Machines} machines, which is the limit.");
        var id = RandomNumberGenerator.GetHexString(IdLength, lowercase: true);
        var record = new MachineRecord(id, new FleetMachineSettings(), [], [], new());
        record = initialize?.Invoke(record) ?? record;
        var (staging, directory) = (Path.Join(TemporaryPath, id), Path.Join(MachinesPath, name));
        RecordFile.CreateDirectory(staging);
        await createVault(id, Path.Join(staging, "vault"));
        RecordFile.Write(Machine.RecordPath(staging), record, StoredJson.Default.MachineRecord);
        DurableFile.Write(IdPath(staging), Encoding.ASCII.GetBytes(id), RecordFile.FileMode);
        Directory.Move(staging, directory);
        var machine = _machines[name] = new Machine(directory, record, null, _time);
        DurableFolder.Sync(MachinesPath, ifSupported: true);
        return machine;
    }

    /// <summary>Removes a machine atomically.</summary>
    /// <returns>The directory with its files, which the caller deletes.</returns>
    public string Remove(Machine machine)
    {
        var removed = Path.Join(TemporaryPath, Path.GetRandomFileName());
        lock (machine.Sync)
            Directory.Move(machine.Directory, removed);
        _machines.TryRemove(machine.Name, out _);
        DurableFolder.Sync(MachinesPath, ifSupported: true);
        return removed;
    }

    public void SaveContacts() =>
        RecordFile.Write(
            ContactsPath,
            All.DistinctBy(machine => machine.Record.Id)
                .ToDictionary(
                    machine => machine.Record.Id,
                    machine => new MachineContact(machine.LastContact, machine.Claims, machine.Vault.Bytes)
                ),
            StoredJson.Default.DictionaryStringMachineContact
        );

    // A second copy of the ID, without which the vault cannot be opened.
    private static string IdPath(string directory) => Path.Join(directory, "id");

    /// <summary>Reads a record. An unreadable one counts as revoked: no access, and no snapshot expires.</summary>
    private static (MachineRecord Record, string? Damage) Load(string directory)
    {
        var path = Machine.RecordPath(directory);
        try
        {
            return (
                RecordFile.Read(path, StoredJson.Default.MachineRecord)
                    ?? throw RecordFile.Damaged(path, "It is missing."),
                null
            );
        }
        catch (Exception error) when (error is HoldfastException or IOException or UnauthorizedAccessException)
        {
            var (id, created) = (TryReadId(directory), Directory.GetCreationTimeUtc(directory));
            var remedy =
                error is HoldfastException { Code: "fleet.record-too-new" } newer ? newer.Hint
                : id is null ? "Restore the file from a copy or move its directory away, then restart the fleet server."
                : "The backups are kept. Enroll the machine again as its replacement, with its labels and quota.";
            return (
                new(id ?? "", new(), [], [], new(), IsRevoked: true, Enrolled: created),
                $"{error.Message} {remedy}"
            );
        }
    }

    private static string? TryReadId(string directory)
    {
        try
        {
            var id = File.ReadAllText(IdPath(directory));
            return id.Length == IdLength && id.All(char.IsAsciiHexDigitLower) ? id : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
