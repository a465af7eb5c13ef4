using Holdfast.Agent.Declarations;
using Holdfast.Agent.Resources.Vaults;
using Holdfast.Configuration;

namespace Holdfast.Management.Tests.FleetServers;

[Tier(Tier.Quick), Area(Area.Fleet), Slow]
public sealed class FleetServerTypeTests
{
    private const string Local = "path: /srv/fleet, address: 127.0.0.1";

    [Fact]
    public void It_needs_record_format_3_is_probed_on_its_port_and_is_the_only_one()
    {
        var role = Read(Local).Roles.Single();

        Assert.Equal("127.0.0.1:7410", role.Resources[0].Probes.Single().Target);
        Assert.Equal(
            "format.not-yet",
            Assert.Throws<HoldfastException>(() => ResourceTypes.RequireFormat(role, 2)).Code
        );
        Assert.Empty(SpecRelations.ValidateAmong([role]));
        Assert.Equal(2, SpecRelations.ValidateAmong([role, role with { Name = new("second") }]).Count);
    }

    [Theory]
    [InlineData("path: /srv/fleet", "is not on a disk")]
    [InlineData("path: /srv/fleet, address: 0.0.0.0", "is required for a server on all addresses")]
    [InlineData(Local + ", url: 'http://backup'", "is not a URL")]
    [InlineData(Local + ", minimum-retention: 0s", "at least 1h")]
    [InlineData(Local + ", user: nobody", "must not be nobody")]
    public void A_mistake_is_named(string keys, string message) =>
        Assert.Contains(
            message,
            Assert.ThrowsAny<HoldfastException>(Read(keys).ThrowIfInvalid).Message,
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData(", url: 'https://backup:7410'", "https://backup:7410")]
    [InlineData(", port: 7411", "https://127.0.0.1:7411")]
    public void A_new_URL_is_announced_with_the_command_that_moves_a_machine(string key, string url)
    {
        var (before, after) = (Read(Local).Roles.Single(), Read(Local + key).Roles.Single());

        var warning = Assert.Single(FleetServerType.Warnings(before, after));

        Assert.Contains("keep using https://127.0.0.1:7410", warning, StringComparison.Ordinal);
        Assert.EndsWith($"holdfast fleet set-url {url}", warning, StringComparison.Ordinal);
        Assert.Empty(FleetServerType.Warnings(before, Read(Local + ", quota: 5G").Roles.Single()));
    }

    private static DeclarationResult Read(string keys) =>
        DeclarationReader.Read(
            $"roles: {{ fleet: {{ possible-owners: [a], resources: {{ it: {{ type: fleet-server, {keys} }} }} }} }}",
            "f",
            null
        );
}
