using System.Security.Cryptography;
using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Model;
using Holdfast.Sync.Sessions;
using Holdfast.Sync.Tests.Support;

namespace Holdfast.Sync.Tests.Endpoints;

[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class VersionQuotaTests : IDisposable
{
    private const int MiB = 1 << 20;

    private readonly SyncFixture _sync = new();
    private int _seed;

    private TestTree A => _sync.A;

    private TestTree B => _sync.B;

    public void Dispose() => _sync.Dispose();

    [Fact]
    public async Task The_last_copy_of_a_deleted_file_goes_last_and_is_named()
    {
        const long Limit = 5 * MiB / 2;
        Write("stays", "edited", "first", "second", "third");
        await MirrorAsync(Limit);
        A.Delete("first");
        await MirrorAsync(Limit);
        Write("edited");
        await MirrorAsync(Limit);
        A.Delete("second");

        var trimmed = Assert.Single((await MirrorAsync(Limit)).Failures);
        Assert.Equal(["second", "first"], await KeptAsync());
        A.Delete("third");
        var lost = Assert.Single((await MirrorAsync(Limit)).Failures);

        Assert.Equal(("sync.versions-removed", "sync.last-copy-removed"), (trimmed.Code, lost.Code));
        Assert.Contains("1 deleted file: first.", lost.Message, StringComparison.Ordinal);
        Assert.Equal(["third", "second"], await KeptAsync());
        await using var endpoint = B.Connect();
        var pages = await endpoint.ListVersionsAsync(new(Since: DateTimeOffset.UnixEpoch), default).ToListAsync();
        Assert.StartsWith(
            "2 selected versions were removed",
            pages.SelectMany(page => page.Problems).Single().Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task A_version_above_the_limit_takes_no_other_with_it()
    {
        Write("stays", "small");
        A.WriteRandom("large", 3 * MiB, seed: 0);
        await MirrorAsync(2 * MiB);
        A.Delete("small");
        await MirrorAsync(2 * MiB);
        A.Delete("large");

        await MirrorAsync(2 * MiB);

        Assert.Equal(["small"], await KeptAsync());
    }

    [Fact]
    public async Task Versions_that_were_kept_without_a_limit_stay()
    {
        Write("stays", "old", "new");
        await MirrorAsync(2 * MiB);
        A.Delete("old");
        await MirrorAsync(2 * MiB);

        // A record of release c1d8ed89 ends one byte earlier: marker, checksum, length, body.
        var manifest = Directory.GetFiles(B[".holdfast/versions"], "manifest", SearchOption.AllDirectories).Single();
        var record = await File.ReadAllBytesAsync(manifest);
        var body = record[16..^1];
        await File.WriteAllBytesAsync(
            manifest,
            [.. record[..4], .. SHA256.HashData(body)[..8], .. BitConverter.GetBytes(body.Length), .. body]
        );
        A.Delete("new");
        await MirrorAsync(MiB / 2);

        Assert.Equal(["old"], await KeptAsync());
    }

    [RootFact, Tier(Tier.Integration)]
    public async Task Versions_give_way_to_a_file_only_if_it_then_fits()
    {
        using var disk = new TestMount(B.Root, "20m");
        Write("stays", "1", "2", "3", "4", "5", "6");
        await MirrorAsync(100 * MiB);
        Write("1", "2", "3", "4", "5", "6");
        await MirrorAsync(100 * MiB);

        A.WriteRandom("new", 30 * MiB, seed: 0);
        Assert.Equal("sync.no-space", Assert.Single((await MirrorAsync(100 * MiB)).Failures).Code);
        Assert.Equal(6, (await KeptAsync()).Length);
        A.WriteRandom("new", 7 * MiB, seed: 0);

        Assert.Equal(0, (await MirrorAsync(100 * MiB)).FailedPaths);
        Assert.Equal(A.List(), B.List());
    }

    private void Write(params string[] names)
    {
        foreach (var name in names)
            A.WriteRandom(name, MiB, ++_seed);
    }

    private async Task<string[]> KeptAsync() => [.. (await B.VersionsAsync()).Select(version => version.Path.ToText())];

    private Task<SyncStatus> MirrorAsync(long limit)
    {
        var options = new EndpointOptions { Root = B.Root, KeepVersionsSize = limit };
        var limited = new SessionEndpoint(B.Name, _ => Task.FromResult<ISyncEndpoint>(new LocalEndpoint(options)));
        return SyncFixture.RunAsync(_sync.Options(SyncRule.Mirror) with { Endpoints = [A.Endpoint, limited] });
    }
}
