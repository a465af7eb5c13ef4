using Holdfast.Vault.Backends;

namespace Holdfast.Vault.Repository;

/// <content>Other vaults with this one's master key, which this one's key files therefore open.</content>
public sealed partial class VaultRepository
{
    /// <summary>Creates such a vault. <see cref="MirrorKeysAsync"/> then gives it its key files.</summary>
    internal async Task CreateWithSameKeyAsync(IVaultBackend other, VaultInitOptions options, CancellationToken stop)
    {
        await other.CreateAsync(stop);
        if (await other.ListAsync(VaultFileKind.Key, stop).AnyAsync(stop))
            throw VaultErrors.ConfigLost(other, VaultFileKind.Key);
        await other.SaveAsync(VaultFile.Config, ConfigFile.Write(ConfigFile.New(options), _key), stop);
    }

    /// <summary>Gives another vault exactly this one's key files. It does nothing if their master keys differ.</summary>
    internal async Task MirrorKeysAsync(IVaultBackend other, CancellationToken stop)
    {
        if (!ConfigFile.IsSealedWith(await other.LoadAsync(VaultFile.Config, stop), _key))
            return;
        var (ours, theirs) = (await ListAsync(Backend), await ListAsync(other));
        foreach (var file in ours.Except(theirs))
            await other.SaveAsync(file, await Backend.LoadAsync(file, stop), stop);

        var current = new VaultFile(VaultFileKind.Key, Keys.Current);
        if (!ours.Contains(current) || !VaultKeys.IsWhole(current, await other.LoadAsync(current, stop)))
            return;
        foreach (var file in theirs.Except(ours))
            await other.RemoveAsync(file, stop);

        ValueTask<List<VaultFile>> ListAsync(IVaultBackend backend) =>
            backend.ListAsync(VaultFileKind.Key, stop).Select(entry => entry.File).ToListAsync(stop);
    }
}
