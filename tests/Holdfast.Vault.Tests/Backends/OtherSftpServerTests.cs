using Holdfast.Vault.Backends;

namespace Holdfast.Vault.Tests.Backends;

/// <summary>rclone's SFTP server, which has no fsync and whose rename overwrites.</summary>
[Slow]
[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class OtherSftpServerTests : BackendContract, IDisposable
{
    private readonly TempDirectory _scratch = new();

    public void Dispose() => _scratch.Dispose();

    protected override Task<IVaultBackend> OpenAsync()
    {
        string[] command = ["rclone", "--config=/dev/null", "serve", "sftp", "--stdio", _scratch.Path];
        var options = new VaultConnectOptions
        {
            Retry = null,
            Programs = new() { SftpCommand = command },
        };
        return Task.FromResult(VaultBackends.Open(VaultUrl.Parse("sftp:unused:vault"), options));
    }
}
