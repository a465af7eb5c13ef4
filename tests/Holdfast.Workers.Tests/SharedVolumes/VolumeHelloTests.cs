using Holdfast.Contracts.Helpers.Volumes;
using Holdfast.Workers.SharedVolumes;

namespace Holdfast.Workers.Tests.SharedVolumes;

[Tier(Tier.Quick), Area(Area.Volumes)]
public sealed class VolumeHelloTests
{
    private static readonly VolumeConfig Config = new(
        VolumeConfig.CurrentVersion,
        "a",
        null,
        null,
        7600,
        TimeSpan.FromMinutes(2),
        null,
        [new("a", "10.0.0.1", "1.1", ["AA"]), new("b", "10.0.0.2", "1.4", ["BB", "B0"])]
    );

    [Theory]
    [InlineData("data", "1.7", "b", "1.4", "bb", true)]
    [InlineData("data", "1.7", "b", "1.4", "b0", true)] // The certificate that is being replaced.
    [InlineData("data", "1.7", "a", "1.1", null, true)]
    [InlineData("data", "1.7", "b", "1.4", null, false)] // Another node's name on the local socket.
    [InlineData("data", "1.7", "b", "1.4", "aa", false)] // Another node's certificate.
    [InlineData("data", "1.7", "b", "1.3", "bb", false)] // A mount from before its node lost the lease.
    [InlineData("data", "1.7", "c", "1.1", "cc", false)]
    [InlineData("data", "1.8", "b", "1.4", "bb", false)] // This server has been replaced.
    [InlineData("logs", "1.7", "b", "1.4", "bb", false)]
    public void Only_a_current_mount_with_its_own_certificate_is_served(
        string volume,
        string serverEpoch,
        string node,
        string mountEpoch,
        string? fingerprint,
        bool isServed
    )
    {
        var refusal = new VolumeHello(volume, serverEpoch, node, mountEpoch).WhyRefused(
            "data",
            "1.7",
            Config,
            fingerprint
        );

        Assert.Equal(isServed, refusal is null);
    }

    [Theory]
    [InlineData("\0\u0003GET")]
    [InlineData("\0\u001Eholdfast-volume/2 data 1 b 1.4")]
    [InlineData("\0\u0040short")]
    public Task Anything_else_than_a_hello_of_this_version_is_refused(string sent) =>
        Assert.ThrowsAnyAsync<IOException>(() =>
            VolumeHello.ReadAsync(new MemoryStream(System.Text.Encoding.ASCII.GetBytes(sent)), CancellationToken.None)
        );
}
