using System.Net;
using Holdfast.Vault.Serving;

namespace Holdfast.Cli.Tests.ResticHabits;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class VaultByNameTests : ResticHabitTest
{
    private const string Vaults = "/v1/management/service/api/v1/vaults";
    private const string Sealed = "sealed:0123456789abcdef";

    [Fact]
    public async Task A_name_brings_its_location_password_and_credentials()
    {
        await ScratchVault.InitAsync(Scratch["served/far"]);
        await using var server = await VaultServer.StartAsync(
            new()
            {
                Listen = [new(IPAddress.Loopback, 0)],
                DataDirectory = Scratch["served"],
                UsersFile = Scratch.Write("users", VaultUsers.Line("anna", "a long login password", "far")),
            },
            CancellationToken.None
        );
        var url = $"rest:{server.Addresses[0]}far/";
        await using var agent = await AgentWithAsync(
            Registration("near", Scratch.Vault, Scratch.Write("password", "secret")),
            Registration("far", url, Sealed)
        );
        agent.On(
            $"POST {Vaults}/far/access",
            $$$"""{"location":"{{{url}}}","passwordFile":"{{{Sealed}}}","password":"secret","login":{"user":"anna","password":"a long login password"}}"""
        );
        string[] environment =
        [
            $"HOLDFAST_RUN={agent.Folder}",
            "HOLDFAST_VAULT=near",
            "HOLDFAST_PASSWORD=another vault's",
        ];

        await SucceedsInAsync(environment, "backup", Data);
        await SucceedsInAsync(environment, "copy", "--from-vault", "near", "-r", "far");

        Assert.Single(FilesIn("served/far/snapshots"));
        var passwd = await RunInAsync(environment, "key", "passwd", "-r", "far");
        Assert.Contains("[vault.password-sealed]", passwd.Error, StringComparison.Ordinal);
        agent.Refuse($"DELETE {Vaults}/far/keys/00", 409, "vault.sheet-unsaved");
        var remove = await RunInAsync(environment, "key", "remove", "00", "-r", "far");
        Assert.Contains("[vault.sheet-unsaved]", remove.Error, StringComparison.Ordinal);
        var dots = await RunInAsync(environment, "key", "remove", "..", "-r", "far");
        Assert.Contains("is not a key ID", dots.Error, StringComparison.Ordinal);
        var misspelled = await RunInAsync(environment, "snapshots", "-r", "naer");
        Assert.Contains("nor a registered vault. Did you mean 'near'?", misspelled.Error, StringComparison.Ordinal);
        Assert.Contains("[vault.unreachable]", misspelled.Error, StringComparison.Ordinal);
        var onDemand = await RunInAsync(
            environment,
            "database",
            "restore",
            "x",
            "--target",
            Data,
            "--on-demand",
            "-r",
            "far"
        );
        Assert.Contains("[usage.password-missing]", onDemand.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_directory_on_another_node_is_not_opened_here()
    {
        var password = Scratch.Write("password", "secret");
        await using var agent = await AgentWithAsync(
            Registration("here", Scratch.Vault, password, node: "a"),
            Registration("there", Scratch.Vault, password, node: "b")
        );
        agent.On("GET /v1/agent", """{"version":"1","node":"a","cluster":"c","state":"member","reason":""}""");

        Assert.Equal(0, (await agent.RunAsync("snapshots", "--vault", "here")).Exit);
        Assert.Contains(
            "[vault.other-node]",
            (await agent.RunAsync("snapshots", "--vault", "there")).Error,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task A_directory_keeps_its_meaning_and_the_ambiguity_is_reported()
    {
        await using var agent = await AgentWithAsync(
            Registration("vault", "/nowhere", "/nowhere"),
            Registration("fresh", "/nowhere", "/nowhere")
        );

        await ShellAsync(
            $"""
            export HOLDFAST_RUN={agent.Folder}
            holdfast snapshots --vault vault 2>warning
            grep 'not the registered vault vault at /nowhere' warning
            holdfast init --vault fresh 2>warning
            grep 'not the registered vault fresh' warning
            test -f fresh/config
            """
        );
    }

    [Fact]
    public async Task A_path_never_involves_the_agent_and_a_failed_lookup_keeps_the_directorys_error()
    {
        await using var agent = await FakeAgent.StartAsync();
        agent.Refuse($"GET {Vaults}", 403, "access.denied");
        string[] environment = [$"HOLDFAST_RUN={agent.Folder}", "HOLDFAST_PASSWORD=secret"];

        await SucceedsInAsync(environment, "snapshots", "--vault", Scratch.Vault);
        Assert.Empty(agent.Asked);

        var ran = await RunInAsync(environment, "snapshots", "--vault", "office");
        Assert.StartsWith("warning: Cannot look up the vault name office", ran.Error, StringComparison.Ordinal);
        Assert.Contains("[vault.unreachable]", ran.Error, StringComparison.Ordinal);
    }

    private static string Registration(string name, string location, string passwordFile, string? node = null) =>
        $$"""{"name":"{{name}}","location":"{{location}}","passwordFile":"{{passwordFile}}","node":{{(node is null ? "null" : $"\"{node}\"")}},"snapshots":null,"listed":null}""";

    private static async Task<FakeAgent> AgentWithAsync(params string[] registrations) =>
        (await FakeAgent.StartAsync()).On($"GET {Vaults}", $"[{string.Join(',', registrations)}]");
}
