using System.Collections.Concurrent;
using System.Security.Cryptography;
using Holdfast.Contracts.Fleet;
using Holdfast.Fleet.Storage;
using Holdfast.Linux.Files;

namespace Holdfast.Fleet.Machines;

/// <summary>The machines in the data directory.</summary>
internal sealed class MachineRegistry
{
    private readonly ConcurrentDictionary<string, Machine> _machines = new(StringComparer.Ordinal);
    private readonly string _root;

    public MachineRegistry(string dataDirectory)
    {
        _root = dataDirectory;
        RecordFile.CreateDirectory(MachinesPath);
        RecordFile.CreateDirectory(TemporaryPath);
        var contacts = RecordFile.Read(ContactsPath, StoredJson.Default.DictionaryStringMachineContact) ?? [];
        foreach (var directory in Directory.EnumerateDirectories(MachinesPath))
        {
            var record = RecordFile.Read(Machine.RecordPath(directory), StoredJson.Default.MachineRecord)
                ?? throw new HoldfastException(
                    ErrorKind.Conflict,
                    "fleet.record-damaged",
                    $"{Machine.RecordPath(directory)} is missing.",
                    $"Restore the file from a copy, or move the directory out of {MachinesPath}."
                );
            var machine = new Machine(directory, record, contacts.GetValueOrDefault(record.Id));
            _machines[machine.Name] = machine;
        }
    }

    public IEnumerable<Machine> All => _machines.Select(entry => entry.Value);

    /// <summary>Gets the directory for machines that are being created or deleted.</summary>
    public string TemporaryPath => Path.Join(_root, "tmp");

    private string MachinesPath => Path.Join(_root, "machines");

    private string ContactsPath => Path.Join(_root, "contacts.json");

    public Machine? Find(string name) => _machines.GetValueOrDefault(name);

    public Machine Get(string name) => Find(name) ?? throw FleetErrors.MachineNotFound(name);

    /// <summary>Creates a machine atomically. The callback gets its ID and the path for its vault.</summary>
    public async Task<Machine> CreateAsync(string name, Func<string, string, Task> createVault)
    {
        if (_machines.Count >= FleetLimits.Machines)
            throw FleetErrors.Invalid($"The fleet already has {FleetLimits.Machines} machines, which is the limit.");
        var id = RandomNumberGenerator.GetHexString(32, lowercase: true);
        var record = new MachineRecord(id, new FleetMachineSettings(), [], [], new());
        var (staging, directory) = (Path.Join(TemporaryPath, id), Path.Join(MachinesPath, name));
        RecordFile.CreateDirectory(staging);
        await createVault(id, Path.Join(staging, "vault"));
        RecordFile.Write(Machine.RecordPath(staging), record, StoredJson.Default.MachineRecord);
        Directory.Move(staging, directory);
        var machine = _machines[name] = new Machine(directory, record, null);
        DurableFolder.Sync(MachinesPath, ifSupported: true);
        return machine;
    }

    /// <summary>Removes a machine atomically.</summary>
    /// <returns>The directory with its files, which the caller deletes.</returns>
    public string Remove(Machine machine)
    {
        var removed = Path.Join(TemporaryPath, machine.Record.Id);
        lock (machine.Sync)
            Directory.Move(machine.Directory, removed);
        _machines.TryRemove(machine.Name, out _);
        DurableFolder.Sync(MachinesPath, ifSupported: true);
        return removed;
    }

    public void SaveContacts() =>
        RecordFile.Write(
            ContactsPath,
            All.ToDictionary(
                machine => machine.Record.Id,
                machine => new MachineContact(machine.LastContact, machine.Claims, machine.Vault.Bytes)
            ),
            StoredJson.Default.DictionaryStringMachineContact
        );
}
