using Amazon.Runtime;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Tests.Vaults;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Vault.Tests.Backends;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class S3ProtocolTests
{
    private static readonly VaultFile Pack = new(VaultFileKind.Pack, new string('a', 64));

    [Fact]
    public async Task Uploads_carry_the_checksum_that_object_lock_requires()
    {
        string? checksum = null;
        await using var server = await ScriptedServer.StartAsync(http =>
        {
            checksum = http.Request.Headers.ContentMD5;
            return http.Request.Body.CopyToAsync(Stream.Null);
        });
        await using var backend = Open(server);

        await backend.SaveAsync(Pack, "abc"u8.ToArray(), default);

        Assert.Equal("kAFQmDzST7DWlj99KOF/cg==", checksum);
    }

    [Theory]
    [InlineData(400, "ExpiredToken", "vault.token-expired", true)]
    [InlineData(404, "NoSuchBucket", "vault.bucket-missing", true)]
    [InlineData(403, "RequestTimeTooSkewed", "vault.clock-skew", true)]
    [InlineData(403, "SignatureDoesNotMatch", "vault.login-refused", false)]
    [InlineData(301, "PermanentRedirect", "vault.wrong-region", true)]
    [InlineData(400, "InvalidBucketName", "vault.request-refused", true)]
    [InlineData(501, "NotImplemented", "vault.request-refused", true)]
    [InlineData(400, "RequestTimeout", "vault.unreachable", true)]
    [InlineData(400, "BadDigest", "vault.unreachable", true)]
    [InlineData(503, "SlowDown", "vault.unreachable", true)]
    public async Task Errors_are_classified_and_name_their_cause(int status, string cause, string code, bool isFatal)
    {
        await using var server = await ScriptedServer.StartAsync(http => RefuseAsync(http, status, cause));
        await using var backend = Open(server);
        List<Func<Task>> calls =
        [
            () => backend.LoadAsync(Pack, default),
            () => backend.SaveAsync(Pack, new byte[1], default),
            () => backend.RemoveAsync(Pack, default),
            () => TestVault.FilesAsync(backend, VaultFileKind.Snapshot),
        ];
        if (status is 400 or 403)
            calls.Add(() => backend.LengthAsync(Pack, default));

        foreach (var call in calls)
        {
            var error = await Assert.ThrowsAsync<HoldfastException>(call);
            Assert.Equal((code, isFatal), (error.Code, BackendErrors.AffectsWholeVault(error)));
            Assert.Contains($"{cause}: first second", error.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_denied_write_means_read_only_so_that_restores_can_go_on_without_a_lock()
    {
        await using var server = await ScriptedServer.StartAsync(http => RefuseAsync(http, 403, "AccessDenied"));
        await using var backend = Open(server);

        Assert.Equal("vault.read-only", await CodeAsync(backend.SaveAsync(Pack, new byte[1], default)));
        Assert.Equal("vault.read-only", await CodeAsync(backend.RemoveAsync(Pack, default)));
        Assert.Equal("vault.login-refused", await CodeAsync(backend.LoadAsync(Pack, default)));
    }

    [Theory]
    [InlineData(403, "<html><body>denied</body></html>", "vault.login-refused")]
    [InlineData(403, "<html><hr>denied</html>", "vault.login-refused")]
    [InlineData(200, "<html><body>maintenance</body></html>", "vault.unreachable")]
    public async Task A_page_from_a_proxy_is_an_error_and_never_an_empty_listing(int status, string page, string code)
    {
        await using var server = await ScriptedServer.StartAsync(http =>
        {
            http.Response.StatusCode = status;
            return Answers.TextAsync(http, "text/html", page);
        });
        await using var backend = Open(server);

        Assert.Equal(code, await CodeAsync(TestVault.FilesAsync(backend, VaultFileKind.Snapshot)));
    }

    [Theory]
    [InlineData(301, "eu-west-3", "")]
    [InlineData(400, null, "<Region>eu-west-3</Region>")]
    public async Task The_region_named_by_the_server_is_used_from_then_on(int status, string? header, string element)
    {
        List<string> regions = [];
        await using var server = await ScriptedServer.StartAsync(http =>
        {
            regions.Add(http.Request.Headers.Authorization.ToString().Split('/')[2]);
            http.Response.Headers["x-amz-bucket-region"] = header;
            return regions[^1] == "eu-west-3" ? Task.CompletedTask : RefuseAsync(http, status, "Any", element);
        });
        await using var backend = Open(server);

        await backend.RemoveAsync(Pack, default);
        await backend.RemoveAsync(Pack, default);

        Assert.Equal(["us-east-1", "eu-west-3", "eu-west-3"], regions);
    }

    [Fact]
    public async Task A_server_that_rejects_every_region_is_followed_only_once()
    {
        var requests = 0;
        await using var server = await ScriptedServer.StartAsync(http =>
            RefuseAsync(http, 400, "Any", $"<Region>r{++requests}</Region>")
        );
        await using var backend = Open(server);

        Assert.Equal(("vault.wrong-region", 2), (await CodeAsync(backend.LoadAsync(Pack, default)), requests));
    }

    // Only computes names; nothing is sent.
    [Theory]
    [InlineData("s3.amazonaws.com", "us-east-1", "s3.eu-west-3.amazonaws.com")]
    [InlineData("s3-us-west-2.amazonaws.com", "us-west-2", "s3.eu-west-3.amazonaws.com")]
    [InlineData("s3.dualstack.ap-south-1.amazonaws.com", "ap-south-1", "s3.dualstack.eu-west-3.amazonaws.com")]
    [InlineData("s3.amazonaws.com.example", "us-east-1", "s3.amazonaws.com.example")]
    public void Only_public_aws_host_names_follow_the_region(string host, string region, string movedHost)
    {
        var endpoint = S3Endpoint.Initial(new($"https://{host}"), configuredRegion: null);

        Assert.Equal((host, region), (endpoint.Address.Host, endpoint.Region));
        Assert.Equal(movedHost, endpoint.InRegion("eu-west-3").Address.Host);
    }

    [Fact]
    public void A_malformed_region_is_ignored() => Assert.Null(S3Endpoint.RegionIn("eu.example/", ""));

    [Fact]
    public async Task The_sdk_is_left_nothing_to_discover()
    {
        await using var server = await ScriptedServer.StartAsync(_ => Task.CompletedTask);
        var transport = HttpTransport.Handler(SwiftServer.Options("x"));
        using var connection = new S3Connection(
            S3Endpoint.Initial(server.Address, null),
            new BasicAWSCredentials("id", "x"),
            transport
        );

        var config = connection.Client.Config;

        Assert.Equal((server.Address.ToString(), "us-east-1"), (config.ServiceURL, config.AuthenticationRegion));
        Assert.Equal(DefaultConfigurationMode.Standard, config.DefaultConfigurationMode);
    }

    private static S3Backend Open(ScriptedServer server) =>
        new(new(server.Address, "bucket", ""), SwiftServer.Options("x"));

    private static async Task<string> CodeAsync(Task call) =>
        (await Assert.ThrowsAsync<HoldfastException>(() => call)).Code;

    private static Task RefuseAsync(HttpContext http, int status, string code, string more = "")
    {
        var body = $"<Error><Code>{code}</Code><Message>first\nsecond</Message>{more}</Error>";
        http.Response.StatusCode = status;
        return Answers.TextAsync(http, "application/xml", body);
    }
}
