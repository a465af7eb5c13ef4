using Holdfast.Sync.Remote;

namespace Holdfast.Sync.Tests.Remote;

[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class SyncLocationTests
{
    [Theory]
    [InlineData("files//", null, null, "files")]
    [InlineData("/", null, null, "/")]
    [InlineData("./a:b", null, null, "./a:b")]
    [InlineData("branch:", null, "branch", ".")]
    [InlineData("ann@example.com@branch:/a@b:c/", "ann@example.com", "branch", "/a@b:c")]
    [InlineData("ann@[fe80::1%eth0]:$(x) y", "ann", "fe80::1%eth0", "$(x) y")]
    public void A_location_is_split_into_user_host_and_path(string text, string? user, string? host, string path)
    {
        var location = SyncLocation.Parse(text);

        Assert.Equal((user, host, path), (location.User, location.Host, location.Path));
        var again = SyncLocation.Parse(location.ToString());
        Assert.Equal((user, host, path), (again.User, again.Host, again.Path));
    }

    [Theory]
    [InlineData("")]
    [InlineData(":path")]
    [InlineData("-v:path")]
    [InlineData("ann@-v:path")]
    [InlineData("-v@branch:path")]
    [InlineData("a b;c:path")]
    [InlineData("[::1:path")]
    [InlineData("branch::module")]
    [InlineData("ssh://branch/path")]
    public void A_location_that_ssh_could_misread_is_refused(string text) =>
        Assert.Equal("sync.invalid-location", Assert.Throws<HoldfastException>(() => SyncLocation.Parse(text)).Code);
}
