using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Tests.Backends;

namespace Holdfast.Vault.Tests.Vaults;

/// <summary>Opens a vault so that another process acts before each call. An exclusive turn makes one change.</summary>
internal static class Interleaving
{
    public static async Task<VaultRepository> OpenAsync(IVaultBackend backend, Func<BackendCall, Task> before)
    {
        Lock gate = new();
        using var password = new VaultPassword("secret");
        VaultOptions options = new()
        {
            Locking = new() { TurnLength = TimeSpan.Zero, ChangesAtOnce = 1 },
        };
        return await VaultRepository.OpenAsync(new FaultyBackend(backend, Act), password, options, default);

        Fault Act(BackendCall call)
        {
            lock (gate)
                Task.Run(() => before(call)).GetAwaiter().GetResult();
            return Fault.None;
        }
    }

    public static bool Is(this BackendCall call, BackendOperation operation, VaultFileKind kind) =>
        call.Operation == operation && call.File.Kind == kind;
}
