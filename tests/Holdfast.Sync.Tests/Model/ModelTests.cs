using Holdfast.Sync.Model;

namespace Holdfast.Sync.Tests.Model;

[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class ModelTests
{
    [Theory]
    [InlineData("/a")]
    [InlineData("a/")]
    [InlineData("a//b")]
    [InlineData("a/../b")]
    [InlineData("./a")]
    [InlineData("a\0b")]
    [InlineData("a/.holdfast/b")]
    [InlineData(".HoldFast")]
    public void A_path_cannot_leave_the_root_or_name_own_files(string path) =>
        Assert.Equal("sync.invalid-path", Assert.Throws<HoldfastException>(() => SyncPath.Parse(path)).Code);

    [Fact]
    public void Any_bytes_survive_as_text_and_print_safely()
    {
        var path = SyncPath.Create([(byte)'a', 0xFF, (byte)'/', 0x1B, (byte)'\n']);

        Assert.Equal(path, SyncPath.Parse(path.ToText()));
        Assert.Equal(@"a\xff/\x1b\x0a", path.ToString());
        Assert.True(path.IsBeneath(path.Parent));
        Assert.False(SyncPath.Parse("ab/c").IsBeneath(SyncPath.Parse("a")));
    }

    [Fact]
    public void A_merged_version_includes_both_and_only_canonical_bytes_are_accepted()
    {
        var common = VersionVector.Empty.Advance(new(ulong.MaxValue), 7);
        var (a, b) = (common.Advance(new(2), 1), common.Advance(new(ulong.MaxValue), 3));

        var merged = a.Merge(b);

        Assert.Equal(
            [VersionOrder.Newer, VersionOrder.Concurrent, VersionOrder.Older],
            [b.Compare(common), a.Compare(b), a.Compare(merged)]
        );
        Assert.Equal(b.Merge(a), VersionVector.FromBytes(merged.Bytes));
        Assert.Throws<HoldfastException>(() => VersionVector.FromBytes([.. b.Bytes, .. b.Bytes]));
        Assert.Throws<HoldfastException>(() => VersionVector.FromBytes(b.Bytes[1..]));
        Assert.Throws<HoldfastException>(() => VersionVector.FromBytes(new byte[16]));
    }
}
