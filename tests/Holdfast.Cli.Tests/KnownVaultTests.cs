using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Vaults;
using Holdfast.Management.Settings;

namespace Holdfast.Cli.Tests;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class KnownVaultTests
{
    private const string Service = "/v1/management/service/api/v1";
    private const string Office = """{"name":"office","location":"/srv/vault","passwordFile":"/etc/vault.key","node":null,"snapshots":12,"listed":"2026-03-01T11:00:00+01:00","trouble":null,"hasLogin":false,"revision":"52ad"}""";
    private static readonly VaultInfo Present = new("office", "rest:https://vault.example.org/office", "/etc/vault.key", "b", 12, null, null, true, "52ad");

    public static TheoryData<string[], VaultPut> Changes => new()
    {
        { ["node=none"], new(Present.Location, "/etc/vault.key", null, null, "52ad") },
        { ["passwordFile=/etc/new.key", "node=c"], new(Present.Location, "/etc/new.key", "c", null, "52ad") },
        { ["user=anna", "password=-"], new(Present.Location, "/etc/vault.key", "b", new VaultLogin("anna", "asked for"), "52ad") },
        { ["user=none"], new(Present.Location, "/etc/vault.key", "b", new VaultLogin("", ""), "52ad") },
    };

    [Theory]
    [MemberData(nameof(Changes))]
    public void What_is_named_is_changed_of_the_state_that_was_read(string[] assignments, VaultPut wanted) => Assert.Equal(wanted, KnownVaultEdit.Changed(Present, assignments, "asked for"));

    [Theory]
    [InlineData("locaton=/srv/vault", "did you mean 'location'")]
    [InlineData("location", "is not an assignment")]
    [InlineData("location=/srv/vault", "needs both location and passwordFile")]
    [InlineData("password=secret", "visible to every user")]
    public void What_cannot_be_set_is_refused_with_its_name(string assignment, string said) =>
        Assert.Contains(said, Assert.Throws<UsageException>(() => KnownVaultEdit.Changed(null, [assignment], null)).Message, StringComparison.Ordinal);

    [Fact]
    public async Task Vaults_are_listed_made_known_and_changed_of_what_was_read()
    {
        await using var agent = await FakeAgent.StartAsync();
        agent.On($"GET {Service}/vaults", $"[{Office}]").On($"PUT {Service}/vaults/office", """{"message":"Vault office is set."}""").On($"PUT {Service}/vaults/far", """{"message":"Vault far is set."}""");

        var list = await agent.RunAsync("vault", "list");
        await agent.RunAsync("vault", "set", "office", "node=b");
        await agent.RunAsync("vault", "set", "far", "location=/mnt/far", "passwordFile=/etc/vault.key");

        Assert.Matches("^office +/srv/vault +/etc/vault.key +12 +2026-03-01 10:00:00Z +unknown +-$", list.Lines[1]);
        var sent = agent.Asked.Where(asked => asked.StartsWith("PUT", StringComparison.Ordinal)).ToList();
        Assert.Contains("\"revision\":\"52ad\"", sent[0], StringComparison.Ordinal);
        Assert.Contains("\"revision\":\"none\"", sent[1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_console_is_at_the_virtual_address_first_and_at_every_member_that_is_up()
    {
        await using var agent = await FakeAgent.StartAsync();
        agent.On("GET /v1/agent", """{"version":"1","node":"a","cluster":"office","state":"member","reason":""}""");
        agent.On("GET /v1/cluster", Samples.StatusOf(Samples.Role())).On("GET /v1/roles/management", """{"summary":{"name":"management","owner":"a","epoch":"1.1","phase":"assigned","state":"online","reason":"","desired":"online","because":"","resources":[]},"declaration":"roles:\n  management:\n    resources:\n      address: { type: ip-address, address: 10.0.0.10/24 }\n      service: { type: management, depends-on: [address] }\n","history":[],"deleting":false}""");

        var ran = await agent.RunAsync("console", "address");

        Assert.Equal(("", 0), (ran.Error, ran.Exit));
        Assert.Equal("https://10.0.0.10:7400", ran.Lines[0]);
        Assert.True(ran.Lines.Length > 1);
    }
}
