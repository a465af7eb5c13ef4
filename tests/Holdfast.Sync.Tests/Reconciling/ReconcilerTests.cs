using System.Text.Unicode;
using Holdfast.Sync.Model;
using Holdfast.Sync.Reconciling;
using Holdfast.Vault.Blobs;

namespace Holdfast.Sync.Tests.Reconciling;

[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class ReconcilerTests
{
    private static readonly string[] States =
    [
        "none",
        "dir",
        "link:1",
        "link:2",
        "file:1",
        "file:2",
        "file:1@9",
        "excluded",
    ];

    // An entry is written as its state and its history. "file:1@9 ab" has content 1 and mtime 9; a and b changed it.
    [Theory]
    [InlineData(SyncRule.Mirror, "none", "file:1 b", "Delete Right")]
    [InlineData(SyncRule.Mirror, "file:1 a", "file:2 ab", "Put Right")]
    [InlineData(SyncRule.Mirror, "file:1 a", "none ab", "Put Right")]
    [InlineData(SyncRule.Mirror, "file:1 a", "file:1@9 b", "Metadata Right")]
    [InlineData(SyncRule.Mirror, "file:1 a", "dir b", "Put Right")]
    [InlineData(SyncRule.Mirror, "excluded", "file:1 b", "None Right")]
    [InlineData(SyncRule.Mirror, "unknown a", "file:1 a", "Unknown Left")]
    [InlineData(SyncRule.Copy, "none ab", "file:1 a", "None Right")]
    [InlineData(SyncRule.Copy, "file:1 a", "dir b", "Clash Right")]
    [InlineData(SyncRule.Copy, "file:1 a", "file:2@9 b", "Put Right")]
    [InlineData(SyncRule.NewerOnly, "file:1 a", "file:2@9 b", "Skip Right")]
    [InlineData(SyncRule.NewerOnly, "file:1@9 a", "file:2 b", "Put Right")]
    [InlineData(SyncRule.MultiWay, "file:1@9 a", "file:2 ab", "Put Left")]
    [InlineData(SyncRule.MultiWay, "file:1 a", "none ab", "Delete Left")]
    [InlineData(SyncRule.MultiWay, "file:1 a", "none", "Put Right")]
    [InlineData(SyncRule.MultiWay, "file:1 ac", "none ab", "Put Right resolved")]
    [InlineData(SyncRule.MultiWay, "file:1 a", "file:1 b", "Record Right")]
    [InlineData(SyncRule.MultiWay, "file:1 a", "dir b", "Put Left resolved both")]
    [InlineData(SyncRule.MultiWay, "file:1 a", "link:1 b", "Put Right resolved both")]
    public void Each_rule_decides_as_documented(SyncRule rule, string left, string right, string expected)
    {
        var decision = Reconciler.Decide(rule, new(Entry(left), Entry(right)));

        Assert.Equal(
            expected,
            $"{decision.Verdict} {decision.Target}{(decision.IsResolution ? " resolved" : "")}{(decision.KeepsBoth ? " both" : "")}"
        );
    }

    [Fact]
    public void Concurrent_changes_lose_no_content_and_have_the_same_winner_from_either_side()
    {
        foreach (var (a, b) in States.SelectMany(_ => States, (a, b) => (Entry($"{a} a"), Entry($"{b} b"))))
        {
            var decision = Reconciler.Decide(SyncRule.MultiWay, new(a, b));
            var mirrored = Reconciler.Decide(SyncRule.MultiWay, new(b, a));

            Assert.NotEqual(Verdict.Delete, decision.Verdict);
            Assert.Equal(a.Exists && b.Exists && Reconciler.HaveSameContent(a, b) == false, decision.KeepsBoth);
            Assert.Equal(
                decision.IsResolution ? decision with { Target = decision.Target.Other() } : decision,
                mirrored
            );
        }
    }

    [Theory]
    [InlineData("d/report.docx", "d/report.conflict-HASH.docx")]
    [InlineData(".profile", ".profile.conflict-HASH")]
    [InlineData("a.d/Makefile", "a.d/Makefile.conflict-HASH")]
    public void A_conflict_copy_keeps_the_extension(string path, string expected)
    {
        var loser = Entry("file:1") with { Path = SyncPath.Parse(path) };

        Assert.Equal(
            expected.Replace("HASH", loser.Hash!.Value.ToShortString(), StringComparison.Ordinal),
            ConflictName.For(loser)?.ToText()
        );
    }

    [Fact]
    public void A_long_name_is_shortened_between_characters()
    {
        var loser = Entry("file:1") with { Path = SyncPath.Parse(new string('語', 83) + ".txt") };

        var name = ConflictName.For(loser, attempt: 12)!.Value;

        Assert.True(Utf8.IsValid(name.Bytes));
        Assert.InRange(name.Bytes.Length, 253, 255);
        Assert.EndsWith("-12.txt", name.ToText(), StringComparison.Ordinal);
    }

    private static SyncEntry Entry(string text)
    {
        var (state, history) = (text.Split(' ')[0], text.Split(' ').ElementAtOrDefault(1) ?? "");
        var kind = state.Split(':')[0] switch
        {
            "file" => EntryKind.File,
            "link" => EntryKind.Symlink,
            "dir" => EntryKind.Directory,
            "excluded" => EntryKind.Excluded,
            "unknown" => EntryKind.Unknown,
            _ => EntryKind.Deleted,
        };
        byte[] content = [(byte)state.ElementAtOrDefault(5)];
        return new()
        {
            Path = SyncPath.Parse("p"),
            Kind = kind,
            Version = history.Aggregate(VersionVector.Empty, (version, replica) => version.Advance(new(replica), 1)),
            Size = kind == EntryKind.File ? 1 : 0,
            Hash = kind == EntryKind.File ? BlobId.Of(content) : null,
            LinkTarget = kind == EntryKind.Symlink ? content : default,
            Metadata = new() { ModifiedNanoseconds = state.EndsWith("@9", StringComparison.Ordinal) ? 9 : 0 },
        };
    }
}
