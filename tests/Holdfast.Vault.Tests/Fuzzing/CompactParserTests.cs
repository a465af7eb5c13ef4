using System.Text;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Indexes;
using Holdfast.Vault.Trees;
using Holdfast.Vault.Walking;

namespace Holdfast.Vault.Tests.Fuzzing;

/// <summary>Whatever a fast parser accepts, the general parser must accept with the same result.</summary>
[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class CompactParserTests
{
    private static readonly Node File = new()
    {
        Name = "café",
        Type = NodeType.File,
        Mode = 420,
        ModifiedAt = new(1_700_000_000, 5, 60),
        AccessedAt = new(1_700_000_001, 0, 0),
        ChangedAt = new(1_700_000_002, 120_000, -90),
        Uid = uint.MaxValue,
        Gid = 7,
        User = "www",
        Group = "staff",
        Inode = 9_999_999_999_999_999_999,
        DeviceId = 3,
        Size = 10,
        Links = 2,
        Content = [Id(1), Id(2)],
    };

    private static readonly Node[][] Trees =
    [
        [File, File with { Name = "d", Content = [Id(3)] }],
        [File with { Content = [] }],
        [File with { Content = null }],
        [File with { Type = NodeType.Directory, Content = null, Subtree = Id(4) }],
        [File with { Type = NodeType.Directory, Content = null, Subtree = default(BlobId) }],
        [File with { Type = NodeType.SymbolicLink, LinkTarget = "../x" }],
    ];

    [Fact]
    public void The_tree_parsers_agree_after_any_edit_of_one_byte()
    {
        foreach (var tree in Trees)
        {
            using var text = TreeJson.Write(tree);
            Assert.Equal(tree, CompactTreeParser.TryParse(text.Written.Span), (a, b) => a.IsSame(b));

            foreach (var json in Edits(text.Written.ToArray()))
            {
                if (CompactTreeParser.TryParse(json) is not { } nodes)
                    continue;
                Assert.Equal(TreeJson.ParseAnyLayout(json, default).Nodes, nodes, (a, b) => a.IsSame(b));
                var (expected, actual) = (TreeReferences.ReadAnyLayout(json), TreeReferences.Read(json));
                Assert.True(expected.Subtrees.SequenceEqual(actual.Subtrees));
                Assert.True(expected.Content.SequenceEqual(actual.Content));
                Assert.True(expected.Faults.SequenceEqual(actual.Faults));
            }
        }
    }

    [Fact]
    public void The_index_parsers_agree_after_any_edit_of_one_byte()
    {
        PackedBlob[] data = [new(BlobKind.Data, Id(1), Id(8), 0, 40, 0), new(BlobKind.Data, Id(2), Id(8), 40, 50, 99)];
        PackedBlob[] trees = [new(BlobKind.Tree, Id(3), Id(9), uint.MaxValue, 33, 1 << 30)];
        var text = IndexJson.Write([data, trees], []).ToArray();
        Assert.NotNull(CompactIndexParser.TryParse(text, null));

        foreach (var json in Edits(text))
        {
            if (CompactIndexParser.TryParse(json, null) is not { } actual)
                continue;
            var expected = IndexJson.ReadAnyLayout(json);
            Assert.True(expected.Packs.SequenceEqual(actual.Packs));
            Assert.True(expected.Blobs.SequenceEqual(actual.Blobs));
        }
    }

    [Theory]
    [InlineData(512, "}")]
    [InlineData(513, "}\n")]
    [InlineData(513, ",\"unknown\":1}")]
    public void Each_blob_of_an_index_is_delivered_once(int count, string ending)
    {
        var blobs = Enumerable
            .Range(0, count)
            .Select(n => new PackedBlob(BlobKind.Data, Id(n), Id(-1), 0, 40, 0))
            .ToList();
        byte[] json = [.. IndexJson.Write([blobs], []).Span[..^1], .. Encoding.ASCII.GetBytes(ending)];
        List<PackedBlob> delivered = [];

        IndexJson.Read(json, batch => delivered.AddRange(batch));

        Assert.Equal(blobs, delivered);
    }

    private static BlobId Id(int number) => BlobId.Of(BitConverter.GetBytes(number));

    private static IEnumerable<byte[]> Edits(byte[] text)
    {
        byte[] alphabet = [.. "\"\\,:[]{}09-.eA \n\0"u8, 0xC3, 0xFF];
        for (var at = 0; at <= text.Length; at++)
        {
            var (before, rest, after) = (text[..at], text[at..], text[Math.Min(at + 1, text.Length)..]);
            yield return before;
            yield return [.. before, .. after];
            foreach (var value in alphabet)
            {
                yield return [.. before, value, .. rest];
                yield return [.. before, value, .. after];
            }
        }
    }
}
