using Holdfast.Vault.Backends;
using Holdfast.Vault.Checking;
using Holdfast.Vault.Healing;
using Holdfast.Vault.Tests.Snapshots;
using Holdfast.Vault.Tests.Vaults;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Vault.Tests.Backends;

/// <summary>Answers of real S3 servers, for a vault whose one data pack is affected.</summary>
[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class S3OdditiesTests : IAsyncLifetime
{
    private readonly Dictionary<string, byte[]> _objects = [];
    private ScriptedServer _server = null!;
    private IVaultBackend _backend = null!;
    private VaultFile _pack;
    private (int Status, string Code)? _refusal;
    private string _storageClass = "STANDARD";
    private string _eTag = "\"\"";

    public async Task InitializeAsync()
    {
        var memory = new MemoryBackend();
        await using var vault = await TestVault.InitAsync(memory);
        await TestVault.BackUpAsync(vault, Some.Noon, TestVault.Piece(0));
        _pack = (await memory.ListAsync(VaultFileKind.Pack, default).ToListAsync()).MaxBy(pack => pack.Length).File;
        foreach (var kind in Enum.GetValues<VaultFileKind>())
        {
            foreach (var file in await TestVault.FilesAsync(memory, kind))
                _objects[new VaultLayout("/bucket").PathOf(file)["/bucket/".Length..]] = await memory.LoadAsync(
                    file,
                    default
                );
        }

        _server = await ScriptedServer.StartAsync(AnswerAsync);
        var options = SwiftServer.Options("x") with { Retry = null };
        _backend = VaultBackends.Open(new VaultUrl.S3(_server.Address, "bucket", ""), options);
    }

    public async Task DisposeAsync()
    {
        await _backend.DisposeAsync();
        await _server.DisposeAsync();
    }

    [Theory]
    [InlineData("\"\"")]
    [InlineData("\"abc\"")]
    [InlineData("\"0123456789abcdef0123456789abcdef-2\"")]
    public async Task An_ETag_need_not_be_a_checksum(string eTag)
    {
        _eTag = eTag;
        await using var vault = await TestVault.OpenAsync(_backend);

        Assert.Equal([TestVault.Piece(0)], await TestVault.ReadAllAsync(vault));
    }

    [Theory]
    [InlineData(500, "InternalError", "vault.damaged")]
    [InlineData(503, "SlowDownRead", "vault.damaged")]
    [InlineData(503, "SlowDown", "vault.unreachable")]
    [InlineData(502, "BadGateway", "vault.unreachable")]
    [InlineData(403, "InvalidObjectState", "vault.unreadable")]
    public async Task Only_a_read_error_of_the_server_is_damage(int status, string cause, string code)
    {
        _refusal = (status, cause);

        Assert.Equal(
            code,
            (await Assert.ThrowsAsync<HoldfastException>(() => _backend.LoadAsync(_pack, default))).Code
        );
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_check_reports_archived_packs_until_they_are_restored_and_records_nothing(bool isRestored)
    {
        (_storageClass, _refusal) = ("DEEP_ARCHIVE", isRestored ? null : (403, "InvalidObjectState"));
        await using var vault = await TestVault.OpenAsync(_backend);

        var report = await new VaultHealer(vault, TimeProvider.System).CheckAsync(new(), default);

        Assert.Equal(isRestored ? [] : ["check.packs-archived"], report.Errors().Select(error => error.Code));
        Assert.Equal(0, report.Damage.Errors);
    }

    private Task AnswerAsync(HttpContext http)
    {
        if (http.Request.Query.TryGetValue("prefix", out var prefix))
        {
            var listed =
                from one in _objects
                where one.Key.StartsWith(prefix!, StringComparison.Ordinal)
                let storage = one.Key.EndsWith(_pack.Name, StringComparison.Ordinal) ? _storageClass : "STANDARD"
                select $"<Contents><Key>{one.Key}</Key><Size>{one.Value.Length}</Size>"
                    + $"<StorageClass>{storage}</StorageClass></Contents>";
            return Answers.TextAsync(
                http,
                "application/xml",
                $"<ListBucketResult><Name>bucket</Name>{string.Concat(listed)}</ListBucketResult>"
            );
        }

        var key = http.Request.Path.Value!["/bucket/".Length..];
        if (_refusal is var (status, code) && key.EndsWith(_pack.Name, StringComparison.Ordinal))
        {
            http.Response.StatusCode = status;
            return Answers.TextAsync(http, "application/xml", $"<Error><Code>{code}</Code></Error>");
        }

        http.Response.Headers.ETag = _eTag;
        return Results.Bytes(_objects[key], enableRangeProcessing: true).ExecuteAsync(http);
    }
}
