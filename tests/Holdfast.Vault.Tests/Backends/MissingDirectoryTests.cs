using System.Net;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Serving;
using Holdfast.Vault.Tests.Snapshots;
using Holdfast.Vault.Tests.Vaults;

namespace Holdfast.Vault.Tests.Backends;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class MissingDirectoryTests
{
    [Theory]
    [InlineData(VaultFileKind.Lock, 404, "rest-server", null)]
    [InlineData(VaultFileKind.Lock, 404, "rclone/v1.65", "vault.unreachable")]
    [InlineData(VaultFileKind.Lock, 400, "rest-server", "vault.not-spoken")]
    [InlineData(VaultFileKind.Snapshot, 404, "rest-server", "vault.directory-missing")]
    [InlineData(VaultFileKind.Index, 404, "rest-server", "vault.directory-missing")]
    [InlineData(VaultFileKind.Pack, 404, "rest-server", "vault.directory-missing")]
    public async Task Over_rest_only_missing_locks_are_empty(VaultFileKind kind, int status, string name, string? code)
    {
        await using var server = await ScriptedServer.StartAsync(http =>
        {
            http.Response.Headers.Server = name;
            http.Response.StatusCode = http.Request.Path == "/config" ? 200 : status;
            http.Response.ContentLength = 0;
            return Task.CompletedTask;
        });
        await using var backend = new RestBackend(new(server.Address, null, null), new());

        Assert.Equal(code, await ErrorOrEmptyAsync(backend, kind));
    }

    [Theory]
    [InlineData(RestProtocol.Version1, "null", null)]
    [InlineData(RestProtocol.Version2, "null\n", null)]
    [InlineData(RestProtocol.Version2, "", "vault.unreachable")]
    [InlineData(RestProtocol.Version2, "nul", "vault.unreachable")]
    public async Task A_null_listing_is_empty_but_a_truncated_one_is_not(string type, string body, string? code)
    {
        await using var server = await ScriptedServer.StartAsync(http => Answers.TextAsync(http, type, body));
        await using var backend = new RestBackend(new(server.Address, null, null), new());

        Assert.Equal(code, await ErrorOrEmptyAsync(backend, VaultFileKind.Snapshot));
    }

    [Theory]
    [InlineData(VaultFileKind.Snapshot, "snapshots", "vault.directory-missing")]
    [InlineData(VaultFileKind.Index, "index", "vault.directory-missing")]
    [InlineData(VaultFileKind.Lock, "locks", null)]
    public async Task A_lost_directory_is_reported_locally_and_by_the_server(
        VaultFileKind kind,
        string name,
        string? code
    )
    {
        using var scratch = new TempDirectory();
        await using var local = new DirectoryBackend(scratch["vault"]);
        await using var vault = await TestVault.InitAsync(local);
        await TestVault.BackUpAsync(vault, Some.Noon);
        await using var server = await VaultServer.StartAsync(
            new() { Listen = [new(IPAddress.Loopback, 0)], DataDirectory = scratch.Path },
            default
        );
        await using var remote = new RestBackend(new(new Uri(server.Addresses[0], "vault/"), null, null), new());

        Directory.Delete(scratch[$"vault/{name}"], recursive: true);
        await local.CreateAsync(default);

        Assert.Equal(code, await ErrorOrEmptyAsync(local, kind));
        Assert.Equal(code, await ErrorOrEmptyAsync(remote, kind));
    }

    [Fact]
    public async Task A_copy_of_an_empty_vault_works_without_its_empty_directories()
    {
        using var scratch = new TempDirectory();
        await using var backend = new DirectoryBackend(scratch.Path);
        await using var vault = await TestVault.InitAsync(backend);
        foreach (var name in (string[])["data", "index", "locks", "snapshots"])
            Directory.Delete(scratch[name], recursive: true);
        var (pack, content) = BackendContract.Make(VaultFileKind.Pack, 10);

        Assert.Null(await ErrorOrEmptyAsync(backend, VaultFileKind.Index));
        await backend.SaveAsync(pack, content, default);
        Assert.Null(await ErrorOrEmptyAsync(backend, VaultFileKind.Snapshot));
    }

    private static async Task<string?> ErrorOrEmptyAsync(IVaultBackend backend, VaultFileKind kind)
    {
        try
        {
            Assert.Empty(await TestVault.FilesAsync(backend, kind));
            return null;
        }
        catch (HoldfastException error)
        {
            return error.Code;
        }
    }
}
