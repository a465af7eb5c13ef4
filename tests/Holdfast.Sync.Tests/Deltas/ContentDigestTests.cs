using System.Security.Cryptography;
using Holdfast.Sync.Deltas;
using Holdfast.Vault.Blobs;

namespace Holdfast.Sync.Tests.Deltas;

[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class ContentDigestTests
{
    private const int MiB = 1 << 20;

    // A negative length is a hole.
    [Theory]
    [InlineData(2 * MiB + 1)]
    [InlineData(10 * MiB)]
    [InlineData(15 * MiB + 77)]
    [InlineData(6 * MiB + 5, -3 * MiB, MiB, -2 * MiB + 5)]
    public void A_large_file_has_the_hash_of_the_hashes_of_the_segments(params int[] extents)
    {
        var file = new byte[extents.Sum(Math.Abs)];
        var (random, offset) = (new Random(1), 0);
        using var digest = new ContentDigest();

        foreach (var length in extents)
        {
            var extent = file.AsSpan(offset, Math.Abs(length));
            offset += extent.Length;
            if (length < 0)
            {
                digest.AppendZeros(extent.Length);
                continue;
            }

            random.NextBytes(extent);
            digest.Append(extent);
        }

        Assert.Equal(BlobId.Of([.. file.Chunk(MiB).SelectMany(SHA256.HashData)]), digest.Finish());
        digest.Append("next"u8);
        Assert.Equal(BlobId.Of("next"u8), digest.Finish());
    }
}
