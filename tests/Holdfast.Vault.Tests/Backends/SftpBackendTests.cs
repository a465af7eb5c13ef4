using Holdfast.Vault.Backends;

namespace Holdfast.Vault.Tests.Backends;

[Tier(Tier.Integration), Area(Area.Backup)]
public sealed class SftpBackendTests(SshServer server) : BackendContract, IClassFixture<SshServer>, IDisposable
{
    private readonly TempDirectory _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData("-oUserKnownHostsFile=/dev/null -F DIR/config", "vault.untrusted", "Host key verification failed")]
    [InlineData("-oUserKnownHostsFile=DIR/stranger.known -F DIR/config", "vault.untrusted", "has changed and you")]
    [InlineData("-F DIR/stranger.config", "vault.login-refused", "Permission denied (")]
    [InlineData("-F DIR/config -oNoSuchOption=1", "vault.program-failed", "nosuchoption")]
    public async Task A_failed_login_is_final_and_quotes_ssh(string arguments, string code, string quoted)
    {
        await using var backend = Open(arguments.Replace("DIR", server[""], StringComparison.Ordinal).Split(' '));

        var error = await Assert.ThrowsAsync<HoldfastException>(() => backend.LoadAsync(VaultFile.Config, Never));

        Assert.Equal(code, error.Code);
        Assert.Contains(quoted, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task It_reports_the_free_space_of_the_server()
    {
        var free = new DriveInfo(_scratch.Path).AvailableFreeSpace;

        // Other tests write to the same disk.
        var space = await Backend.SpaceAsync(Never);
        Assert.InRange(space!.FreeBytes, free / 2, free * 2);
        Assert.InRange(space.TotalBytes, space.FreeBytes + 1, long.MaxValue);
    }

    protected override Task<IVaultBackend> OpenAsync() => Task.FromResult(Open("-F", server["config"]));

    private IVaultBackend Open(params string[] arguments) =>
        VaultBackends.Open(
            VaultUrl.Parse(server.Location(_scratch["new/$(a vault)"])),
            new()
            {
                Retry = null,
                Programs = new() { SftpArguments = arguments },
            }
        );
}
