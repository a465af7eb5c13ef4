using Holdfast.Contracts.Vaults;
using Holdfast.Protection.Tests.Images;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;
using Holdfast.Workers.Vaults;
using Microsoft.Extensions.Time.Testing;

namespace Holdfast.Workers.Tests.Vaults;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class FileSearchTests
{
    private static readonly DateTimeOffset Start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly MemoryBlobs _blobs = new();
    private readonly FakeTimeProvider _time = new(Start.AddYears(1));
    private readonly List<Snapshot> _snapshots = [];

    [Theory]
    [InlineData("übersicht", 1)]
    [InlineData("*.TXT", 1)]
    [InlineData("/Über", 1)]
    [InlineData("[1]", 1)]
    [InlineData("*.tx", 0)]
    public async Task A_part_or_a_pattern_matches_in_any_case(string text, int expected)
    {
        await BackUpAsync(day: 0, "a", content: 1, "Übersicht[1].txt");

        Assert.Equal(expected, (await SearchAsync(text)).Files.Count);
    }

    [Fact]
    public async Task Each_content_is_listed_once_for_each_host_with_its_newest_backup()
    {
        await BackUpAsync(day: 0, "b", content: 1, "plan");
        await BackUpAsync(day: 1, "a", content: 1, "other", "plan");
        await BackUpAsync(day: 2, "a", content: 1, "plan");
        await BackUpAsync(day: 3, "a", content: 2, "plan");

        Assert.Equal([("a", 3), ("a", 2), ("b", 0)], Versions(await SearchAsync("plan")));
    }

    [Fact]
    public async Task Pages_cover_every_snapshot_also_of_the_same_time()
    {
        await BackUpAsync(day: 0, "a", content: 1, "plan");
        await BackUpAsync(day: 1, "a", content: 2, "plan");
        await BackUpAsync(day: 1, "b", content: 2, "plan");
        _time.AutoAdvanceAmount = TimeSpan.FromMinutes(1);

        var first = await SearchAsync("plan");
        var second = await SearchAsync("plan", first.Next);

        Assert.Equal([("b", 1), ("a", 1)], Versions(first));
        Assert.Equal([("a", 0)], Versions(second));
        Assert.Null(second.Next);
    }

    [Fact]
    public async Task Omitted_files_and_lost_directories_are_reported()
    {
        await BackUpAsync(day: 0, "a", content: 1, "lost");
        _blobs.Crash();
        await BackUpAsync(
            day: 1,
            "a",
            content: 1,
            [.. Enumerable.Range(100, FileSearch.MaxFiles + 1).Select(n => $"f{n}")]
        );

        var page = await SearchAsync("f");

        Assert.Equal((FileSearch.MaxFiles, true, 1), (page.Files.Count, page.Truncated, page.Unreadable));
    }

    private static IEnumerable<(string Host, int Day)> Versions(FileSearchPage page) =>
        from file in page.Files
        from version in file.Versions
        select (file.Host, (version.SnapshotTime - Start).Days);

    private Task<FileSearchPage> SearchAsync(string text, DateTimeOffset? until = null) =>
        new FileSearch(_blobs, text, _time).RunAsync(_snapshots, until, default);

    private async Task BackUpAsync(int day, string host, byte content, params string[] names)
    {
        var nodes = names.Select(name => new Node
        {
            Name = name,
            Type = NodeType.File,
            Content = [BlobId.Of([content])],
        });
        var tree = await new Tree([.. nodes]).SaveAsync(_blobs, default);
        _snapshots.Add(
            new()
            {
                Time = Start.AddDays(day),
                Hostname = host,
                Tree = tree.Id,
            }
        );
    }
}
