using Holdfast.Agent.Failsafe;
using Holdfast.Agent.Leases;
using Holdfast.Cluster.Leases;

namespace Holdfast.Agent.Tests.Leases;

[Tier(Tier.Quick), Area(Area.Cluster)]
public sealed class FailsafeDatagramTests
{
    private static readonly byte[] Key = FailsafeDatagram.DeriveKey(new byte[32]);

    private static readonly FailsafeDatagram Request = new(
        Guid.NewGuid(),
        "a",
        "b",
        new(FailsafeRequestKind.Replace) { Revision = 7, Silence = TimeSpan.FromSeconds(1) },
        PromiseAnswer.None
    );

    [Fact]
    public void A_datagram_is_read_only_with_its_key()
    {
        Assert.Equal(Request, FailsafeDatagram.Decode(Request.Encode(Key), Key));
        Assert.Null(FailsafeDatagram.Decode(Request.Encode(Key), FailsafeDatagram.DeriveKey(Key)));
    }

    [Fact]
    public void A_changed_or_truncated_datagram_is_dropped()
    {
        for (var i = 0; i < Request.Encode(Key).Length; i++)
        {
            var bytes = Request.Encode(Key);
            bytes[i] ^= 1;

            Assert.Null(FailsafeDatagram.Decode(bytes, Key));
            Assert.Null(FailsafeDatagram.Decode(bytes.AsSpan(0, i), Key));
        }
    }
}
