using Holdfast.Protection.Scanning;
using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Model;
using Holdfast.Sync.Scanning;
using Holdfast.Sync.Tests.Support;

namespace Holdfast.Sync.Tests.Endpoints;

/// <summary>Edits that arrive while the endpoint moves or replaces their file.</summary>
[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class LateEditTests : IDisposable
{
    private readonly SyncFixture _sync = new();

    public void Dispose() => _sync.Dispose();

    // The endpoint does not know ramfs, so it treats it like a share, where it cannot detect writers.
    [RootFact]
    [Tier(Tier.Integration)]
    public async Task A_file_that_is_moved_off_a_share_by_copying_is_kept_with_its_later_writes()
    {
        var (a, b) = (_sync.A, _sync.B);
        using var share = new TestMount(Directory.CreateDirectory(b["share"]).FullName, type: "ramfs");
        using var disk = new TestMount(Directory.CreateDirectory(b["disk"]).FullName);
        a.Write("share/one", "first");
        a.Write("disk/two", "second");
        await _sync.SyncAsync(SyncRule.Mirror);
        await using var writer = new FileStream(b["share/one"], FileMode.Append, FileAccess.Write, FileShare.ReadWrite);
        a.Move("share/one", "one");
        a.Move("disk/two", "two");

        Assert.Equal(2, (await _sync.SyncAsync(SyncRule.Mirror)).Totals.Renamed);
        Assert.Equal(a.List(), b.List());
        writer.Write(" and more"u8);
        writer.Flush();

        var kept = Assert.Single(await b.VersionsAsync(), one =>
            one is { Kind: EntryKind.File, Change: KeptChange.Content }
        );
        await using var endpoint = b.Connect();
        await endpoint.RestoreVersionsAsync([kept.Id], default);
        Assert.Equal("first and more", b.Read("share/one"));

        share.Unmount();
        var pages = await endpoint.ListVersionsAsync(new(), default).ToListAsync();
        Assert.Equal("sync.versions-unavailable", Assert.Single(pages.SelectMany(page => page.Problems)).Code);
    }

    [Fact]
    public async Task An_edit_that_loses_its_name_is_saved_under_a_similar_one()
    {
        // Renaming a file to another of its names changes nothing, so the name stays taken, as by a second edit.
        await _sync.A.ShellAsync("echo edit > report.txt; ln report.txt aside");
        using var directory = Descriptor.OpenToRead(LinuxPath.Of(_sync.A.Root), directory: true);
        var target = new Location(directory, "report.txt");
        using var replacer = new FileReplacer(SyncPath.Parse("report.txt"), target, default, new(directory, "aside"));

        Assert.False(replacer.Remove());

        var rescued = replacer.Rescued!.Value.ToText();
        Assert.Matches(@"^report\.rescued-[0-9a-f]{8}\.txt$", rescued);
        Assert.Equal("edit\n", _sync.A.Read(rescued));
    }

    [Fact]
    public async Task A_rescued_edit_is_reported_although_its_operation_is_retried()
    {
        var answers = new Queue<OperationResult[]>([
            [SyncProblems.WithRescue(new(OperationOutcome.Stale), SyncPath.Parse("file.rescued-0"))],
        ]);
        _sync.B.Wrap = endpoint => new InterceptedEndpoint(endpoint)
        {
            Answer = () => answers.TryDequeue(out var answer) ? answer : null,
        };
        _sync.A.Write("file", "text");

        var warning = Assert.Single((await _sync.SyncAsync(SyncRule.Copy)).Failures);

        Assert.Equal(("sync.edit-rescued", "text"), (warning.Code, _sync.B.Read("file")));
        Assert.Contains("file.rescued-0", warning.Message, StringComparison.Ordinal);
    }
}
