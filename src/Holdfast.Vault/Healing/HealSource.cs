using Holdfast.Vault.Repository;

namespace Holdfast.Vault.Healing;

/// <summary>Another vault that may have lost data.</summary>
/// <param name="UseAsync">Opens it, takes a shared lock and runs the work, which loads the index.</param>
public sealed record HealSource(
    string Name,
    Func<Func<VaultRepository, CancellationToken, Task>, CancellationToken, Task> UseAsync
);
