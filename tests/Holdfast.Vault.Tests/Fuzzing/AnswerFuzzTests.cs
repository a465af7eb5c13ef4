using System.Text;
using FsCheck;
using FsCheck.Fluent;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Tests.Backends;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Vault.Tests.Fuzzing;

/// <summary>Answers that no honest server gives: each is read, or refused with a code.</summary>
[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class AnswerFuzzTests
{
    private static readonly int Answers = Tier.IsLong ? 3000 : 600;
    private const string Id = "5ac2f6b3a9d4c07f8e1b2d3c4f5a69788796a5b4c3d2e1f00f1e2d3c4b5a6978";

    private static readonly string RestListing = $$"""[{"name":"{{Id}}","size":123},{"name":"other","size":0}]""";
    private static readonly string S3Listing = $"""
        <?xml version="1.0" encoding="UTF-8"?><ListBucketResult xmlns="http://s3.amazonaws.com/doc/2006-03-01/"><Name>b</Name><Prefix>data/</Prefix><KeyCount>2</KeyCount><MaxKeys>1000</MaxKeys><IsTruncated>false</IsTruncated><Contents><Key>data/5a/{Id}</Key><LastModified>2026-03-31T12:00:00.000Z</LastModified><ETag>"x"</ETag><Size>5</Size><StorageClass>STANDARD</StorageClass></Contents></ListBucketResult>
        """;

    private static readonly int[] Statuses = [200, 200, 200, 200, 206, 204, 301, 400, 404, 416, 500];
    private static readonly string[] Types = [RestProtocol.Version2, RestProtocol.Version2, RestProtocol.Version1, "application/xml", "text/html; charset=x", ";"];
    private static readonly string[] Ranges = ["bytes 0-4/5", "bytes 3-9/*", "bytes */5", "bytes 9223372036854775807-9223372036854775807/*", "x"];

    [Fact]
    public Task What_a_rest_server_answers_is_read_or_refused() => AskAsync(RestListing, address => new RestBackend(new(address, null, null), new() { Retry = null }));

    [Fact]
    public Task What_an_s3_server_answers_is_read_or_refused() => AskAsync(S3Listing, address => new S3Backend(new(address, "b", ""), SwiftServer.Options("x")));

    /// <summary>It would show what is on the other pages as lost.</summary>
    [Theory]
    [InlineData("")]
    [InlineData("<NextContinuationToken>again</NextContinuationToken>")]
    public async Task A_listing_that_does_not_end_is_not_taken_for_whole(string next)
    {
        await using var server = await ScriptedServer.StartAsync(http => Backends.Answers.TextAsync(http, "application/xml", S3Listing.Replace("<IsTruncated>false</IsTruncated>", "<IsTruncated>true</IsTruncated>" + next, StringComparison.Ordinal)));
        await using var backend = new S3Backend(new(server.Address, "b", ""), SwiftServer.Options("x"));

        Assert.Equal("vault.unreachable", (await Assert.ThrowsAsync<HoldfastException>(() => ListAsync(backend))).Code);
    }

    private static async Task AskAsync(string listing, Func<Uri, IVaultBackend> open)
    {
        var seed = Random.Shared.Next();
        var random = new Random(seed);
        (int Status, string Type, string? Range, byte[] Body) answer = default;
        await using var server = await ScriptedServer.StartAsync(async http =>
        {
            http.Response.StatusCode = answer.Status;
            http.Response.Headers.ContentType = answer.Type;
            if (answer.Range is { } range) http.Response.Headers.ContentRange = range;
            if (http.Request.Method != "HEAD" && answer.Status != 204) await http.Response.Body.WriteAsync(answer.Body);
        });
        await using var backend = open(server.Address);
        var file = new VaultFile(VaultFileKind.Pack, Id);
        Func<Task>[] calls = [() => ListAsync(backend), () => ListAsync(backend), () => ListAsync(backend), () => backend.LoadAsync(file, default), () => backend.ReadAsync(file, 3, new byte[5], default), () => backend.LengthAsync(file, default)];
        var read = 0;

        foreach (var body in Gen.Sample(Mutations.Of(listing).Generator, Answers))
        {
            answer = (Statuses[random.Next(Statuses.Length)], Types[random.Next(Types.Length)], random.Next(4) == 0 ? Ranges[random.Next(Ranges.Length)] : null, body);
            try
            {
                await calls[random.Next(calls.Length)]();
                read++;
            }
            catch (Exception error)
            {
                Assert.True(error is HoldfastException, $"seed {seed}: {answer.Status} {answer.Type} {answer.Range}\n{Encoding.UTF8.GetString(body)}\n{error}");
            }
        }

        Assert.InRange(read, 1, Answers - 1);
    }

    private static async Task ListAsync(IVaultBackend backend)
    {
        await foreach (var entry in backend.ListAsync(VaultFileKind.Pack, default)) Assert.True(entry.Length >= 0);
    }
}
