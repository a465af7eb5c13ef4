namespace Holdfast.Vault.Repository;

public sealed partial class VaultRepository
{
    /// <summary>
    /// Opens the vault again without its password. The result has its own index, not yet loaded, so that a backup can
    /// write to it while this one is read and refreshed. It shares the back end and the cache; dispose it first.
    /// </summary>
    public VaultRepository Reopen(VaultOptions options) =>
        new(Backend, Config, new(_key.Parts), Keys.Current, options with { IndexCache = _indexCache?.Options });
}
