using Holdfast.Vault.Backends;

namespace Holdfast.Vault.Tests.Backends;

/// <summary>What needs no server.</summary>
[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class S3BackendTests
{
    private static readonly VaultUrl.S3 Url = new(new Uri("http://127.0.0.1:1"), "bucket", "");

    [Fact]
    public void Without_keys_it_says_where_they_belong()
    {
        var error = Assert.Throws<HoldfastException>(() => new S3Backend(Url, new() { Environment = _ => null }));

        Assert.Equal("vault.credentials-missing", error.Code);
        Assert.Contains("AWS_ACCESS_KEY_ID", error.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_server_that_is_gone_is_unreachable()
    {
        await using var backend = new S3Backend(Url, SwiftServer.Options("x"));

        var error = await Assert.ThrowsAsync<HoldfastException>(() => backend.LoadAsync(VaultFile.Config, CancellationToken.None));

        Assert.Equal((ErrorKind.Unavailable, "vault.unreachable"), (error.Kind, error.Code));
    }

    [Fact]
    public async Task What_was_moved_to_an_archive_is_not_damaged_but_may_not_be_read()
    {
        await using var server = await ScriptedServer.StartAsync(http =>
        {
            http.Response.StatusCode = 403;
            return Answers.TextAsync(http, "application/xml", "<Error><Code>InvalidObjectState</Code><Message>The operation is not valid for the object's storage class</Message></Error>");
        });
        await using var backend = new S3Backend(Url with { Endpoint = server.Address }, SwiftServer.Options("x"));
        var file = BackendContract.Make(VaultFileKind.Pack, 10).File;

        foreach (var read in (Func<Task>[])[() => backend.LoadAsync(file, CancellationToken.None), () => backend.ReadAsync(file, 0, new byte[5], CancellationToken.None)])
        {
            Assert.Equal("vault.unreadable", (await Assert.ThrowsAsync<HoldfastException>(read)).Code);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_delete_marker_shows_that_the_bucket_keeps_deleted_files(bool isVersioned)
    {
        await using var server = await ScriptedServer.StartAsync(http =>
        {
            http.Response.StatusCode = 204;
            if (isVersioned) http.Response.Headers["x-amz-delete-marker"] = "true";
            return Task.CompletedTask;
        });
        await using var backend = VaultBackends.Open(Url with { Endpoint = server.Address }, SwiftServer.Options("x"));

        await backend.RemoveAsync(BackendContract.Make(VaultFileKind.Pack, 10).File, default);

        Assert.Equal(isVersioned, backend.KeepsDeletedFiles);
    }

    [Fact]
    public async Task A_download_that_stands_still_is_given_up()
    {
        await using var server = await ScriptedServer.StartAsync(async http =>
        {
            http.Response.ContentLength = 1000;
            await http.Response.Body.WriteAsync(new byte[500]);
            await http.Response.Body.FlushAsync();
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, http.RequestAborted).ContinueWith(_ => { }, TaskScheduler.Default);
        });
        await using var backend = new S3Backend(Url with { Endpoint = server.Address }, SwiftServer.Options("x") with { StallTimeout = TimeSpan.FromSeconds(1) });
        var file = BackendContract.Make(VaultFileKind.Pack, 10).File;

        foreach (var read in (Func<Task>[])[() => backend.LoadAsync(file, CancellationToken.None), () => backend.ReadAsync(file, 0, new byte[1000], CancellationToken.None)])
        {
            Assert.Equal("vault.unreachable", (await Assert.ThrowsAsync<HoldfastException>(() => read().WaitAsync(TimeSpan.FromMinutes(2)))).Code);
        }
    }

    [Theory]
    [InlineData(507, "vault.full")]
    [InlineData(403, "vault.login-refused")]
    [InlineData(503, "vault.unreachable")]
    [InlineData(500, "vault.unreachable")]
    public async Task What_a_server_answers_has_a_meaning(int status, string code)
    {
        await using var server = await ScriptedServer.StartAsync(http =>
        {
            http.Response.StatusCode = status;
            return Task.CompletedTask;
        });
        await using var backend = new S3Backend(Url with { Endpoint = server.Address }, SwiftServer.Options("x"));
        var (file, content) = BackendContract.Make(VaultFileKind.Pack, 10);

        var error = await Assert.ThrowsAsync<HoldfastException>(() => backend.SaveAsync(file, content, CancellationToken.None));

        Assert.Equal(code, error.Code);
    }
}
