using Holdfast.Protection.Restores;
using Holdfast.Vault.Blobs;

namespace Holdfast.Protection.Tests.Restores;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class PackWorkTests
{
    [Fact]
    public void Each_place_is_taken_once_or_is_in_the_rest()
    {
        var (a, b) = (Blob(1), Blob(2));
        var work = new PackWork([.. new[] { a, b, a, b, a }.Select((blob, at) => new Place(null!, at, blob))]);

        Assert.Equal([a, b], work.Blobs);
        Assert.Equal([0L, 2, 4], work.Take(a).Select(place => place.Offset));
        Assert.Empty(work.Take(a));
        Assert.Equal([1L, 3], Assert.Single(work.Rest()).Places.Select(place => place.Offset));
    }

    private static PackedBlob Blob(byte number) => new(BlobKind.Data, BlobId.Of([number]), default, 0, 33, 0);
}
