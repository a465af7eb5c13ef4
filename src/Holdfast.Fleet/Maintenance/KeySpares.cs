using Holdfast.Fleet.Machines;
using Holdfast.Fleet.Storage;
using Holdfast.Linux.Files;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repository;

namespace Holdfast.Fleet.Maintenance;

/// <summary>Keeps second copies of a vault's config and key file. No off-site vault has them.</summary>
internal sealed class KeySpares(FleetServices fleet, Machine machine)
{
    private const string Config = "config";

    private string Spares => Path.Join(machine.Directory, "spare");

    /// <summary>Opens the vault without caches, and puts those files back if they are damaged.</summary>
    public async Task<VaultRepository> OpenAsync(CancellationToken stop)
    {
        // A key file's name is its checksum, but only opening the vault tests its config.
        var spares = new DirectoryInfo(Spares) is { Exists: true } directory ? directory.GetFiles() : [];
        foreach (var key in spares.Where(file => BlobId.Of(File.ReadAllBytes(file.FullName)).ToString() == file.Name))
            Restore(key);
        try
        {
            var vault = await fleet.Vaults.OpenUncachedAsync(machine, stop);
            Save([vault.Keys.Current, Config]);
            return vault;
        }
        catch (HoldfastException error)
            when ((VaultErrors.IsLoss(error) || error.Code == "vault.wrong-password")
                && Array.Find(spares, file => file.Name == Config) is { } config
                && !HasUnknownKey()
            )
        {
            Restore(config);
            return await fleet.Vaults.OpenUncachedAsync(machine, stop);
        }
    }

    private static bool Differs(string path, byte[] content) =>
        !File.Exists(path) || !File.ReadAllBytes(path).AsSpan().SequenceEqual(content);

    private string InVault(string name) => Path.Join(machine.Vault.Directory, name == Config ? "" : "keys", name);

    // It may be another machine's vault. With this config, a repair would remove all of its files as damaged.
    private bool HasUnknownKey() =>
        new DirectoryInfo(Path.Join(machine.Vault.Directory, "keys"))
            .EnumerateFiles()
            .Any(key => BlobId.TryParse(key.Name, out _) && !File.Exists(Path.Join(Spares, key.Name)));

    private void Restore(FileInfo spare)
    {
        var (path, content) = (InVault(spare.Name), File.ReadAllBytes(spare.FullName));
        if (!Differs(path, content))
            return;
        if (File.Exists(path))
            File.Move(path, Path.Join(machine.Directory, $"{spare.Name}.damaged"), overwrite: true);
        DurableFile.Write(path, content, RecordFile.FileMode);
        machine.NoteRepair([$"Restored {path} from its spare copy."]);
    }

    private void Save(string[] names)
    {
        RecordFile.CreateDirectory(Spares);
        foreach (var name in names)
        {
            var (path, content) = (Path.Join(Spares, name), File.ReadAllBytes(InVault(name)));
            if (Differs(path, content))
                DurableFile.Write(path, content, RecordFile.FileMode);
        }
    }
}
