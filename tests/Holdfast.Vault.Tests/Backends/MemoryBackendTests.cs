using Holdfast.Vault.Backends;

namespace Holdfast.Vault.Tests.Backends;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class MemoryBackendTests : BackendContract
{
    protected override Task<IVaultBackend> OpenAsync() => Task.FromResult<IVaultBackend>(new MemoryBackend());
}
