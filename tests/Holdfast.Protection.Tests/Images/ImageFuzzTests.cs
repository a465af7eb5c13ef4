using FsCheck.Fluent;
using Holdfast.Protection.Images;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Tests.Fuzzing;

namespace Holdfast.Protection.Tests.Images;

/// <summary>What anybody wrote into a vault beside an image is read, or refused as damaged: then the next backup reads everything, and does not fail.</summary>
[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class ImageFuzzTests
{
    private const int Texts = 10_000;

    [Fact]
    [Slow]
    public async Task What_an_image_says_of_itself_is_read_or_refused()
    {
        var vault = new MemoryBlobs();
        var good = await new ImageBackup(vault, vault, new()).RunAsync(new() { Source = new MemoryVolume(ImageBackupTests.Content(seed: 1, 5 << 20)), State = new(".holdfast.job.1.disk%2Eimg", 12, 34), Identity = new(1, 2, 3, 4) }, default);
        var (segments, parts) = await ImageTrees.LoadImageAsync(vault, good.Tree, default);
        var text = System.Text.Encoding.UTF8.GetString(await vault.LoadAsync(BlobKind.Data, Assert.Single(parts), default));
        var read = 0;

        foreach (var bad in Gen.Sample(Mutations.Of(text).Generator, Texts))
        {
            var info = (await vault.SaveAsync(BlobKind.Data, bad, default)).Id;
            var tree = (await ImageTrees.SaveImageAsync(vault, segments, info, bad.Length, default)).Id;
            try
            {
                var image = await StoredImage.OpenAsync(vault, tree, default);
                _ = (image.Info.MapTrust.MayBelieve(30), image.Info.State?.Name.Length, image.Layout.BlobsOf(0));
                read++;
            }
            catch (Exception error)
            {
                Assert.True(error is HoldfastException { Code: "image.damaged" or "image.too-new" }, $"{System.Text.Encoding.UTF8.GetString(bad)}\n{error}");
            }
        }

        Assert.InRange(read, 1, Texts - 1);
    }
}
