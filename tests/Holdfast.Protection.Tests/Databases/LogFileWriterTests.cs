using Holdfast.Protection.Databases;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Crypto;

namespace Holdfast.Protection.Tests.Databases;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class LogFileWriterTests
{
    private const int Block = FixedBlocks.BlockBytes;

    [Theory]
    [InlineData(8 * Block, (7 * Block) + 9)]
    [InlineData(8 * Block, Block + 1)]
    [InlineData((2 * Block) + 5, Block)]
    public void Each_block_has_its_SHA256_as_its_ID(int length, int used)
    {
        var content = new byte[length];
        new Random(1).NextBytes(content.AsSpan(0, used));
        content[used - 1] = 1;
        var expected = content.Chunk(Block).Select(block => BlobId.Of(block)).ToList();

        Assert.Equal(expected, FixedBlocks.Hash(content));
    }

    [Theory]
    [InlineData("fixst")]
    [InlineData("first and more")]
    public async Task A_file_that_differs_from_its_stored_copy_is_not_verified(string changed)
    {
        await using var lab = await WalLab.CreateAsync();
        var (writer, path) = (new LogFileWriter(lab.Vault, lab.Clock), lab.PathOf("file"));
        File.WriteAllText(path, "first");
        var files = await writer.SaveContentAsync([path], default);
        await lab.Vault.FlushAsync(default);
        File.WriteAllText(path, changed);

        var error = await Assert.ThrowsAsync<HoldfastException>(() => writer.VerifyAsync(files, [path], default));

        Assert.Equal("database.log-unverified", error.Code);
    }

    [Theory]
    [InlineData("missing")]
    [InlineData("/dev/null")]
    public async Task Only_a_readable_regular_file_is_saved(string name)
    {
        await using var lab = await WalLab.CreateAsync();
        var writer = new LogFileWriter(lab.Vault, lab.Clock);

        var error = await Assert.ThrowsAsync<HoldfastException>(() =>
            writer.SaveContentAsync([lab.PathOf(name)], default)
        );

        Assert.Equal("database.incomplete", error.Code);
    }
}
