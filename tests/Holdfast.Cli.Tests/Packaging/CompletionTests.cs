using Holdfast.Cli.Tests.Files;

namespace Holdfast.Cli.Tests.Packaging;

[Tier(Tier.Quick), Area(Area.Upgrade)]
public sealed class CompletionTests
{
    [Theory]
    [InlineData("role mo", "move")]
    [InlineData("--run-dir role role mo", "move")]
    [InlineData("-r /srv/vault snapsh", "snapshots")]
    [InlineData("cluster ca re", "replace")]
    [InlineData("cluster create --prof", "--profile")]
    [InlineData("cluster create --single-node --js", "--json")]
    [InlineData("cluster create --profile ", "fast lan standard wan")]
    [InlineData("cluster create --profile=w", "--profile=wan")]
    [InlineData("completion ", "bash fish zsh")]
    [InlineData("completion bash ", "")]
    [InlineData("backup --compression ", "auto max off")]
    [InlineData("backup /sr", "")]
    [InlineData("backup -- --js", "")]
    [InlineData("worke", "")]
    [InlineData("nonsense --nonsense x", "")]
    public async Task The_last_word_is_completed_from_the_command_tree(string line, string expected) =>
        Assert.Equal(expected, await CompleteAsync(line, "/nonexistent"));

    [Fact]
    public async Task Roles_and_nodes_come_from_the_agent_if_there_is_one()
    {
        await using var agent = await FakeAgent.StartAsync();
        agent.On("GET /v1/roles", $"[{Samples.Role("web")},{Samples.Role("db")}]");
        agent.On("GET /v1/nodes", $"[{Samples.Node("a")},{Samples.Node("b")}]");

        Assert.Equal("db web", await CompleteAsync("role move ", agent.Folder));
        Assert.Equal("web", await CompleteAsync("events --role w", agent.Folder));
        Assert.Equal("a b", await CompleteAsync("node drain ", agent.Folder));
        Assert.Equal("", await CompleteAsync("role move ", "/nonexistent"));
    }

    [Theory]
    [InlineData("bash")]
    [InlineData("zsh")]
    [InlineData("fish")]
    [Tier(Tier.Integration)]
    [Slow]
    public Task The_Tab_key_completes_commands_values_and_files(string shell) =>
        ProductShell.RunAsync(
            $$"""
            touch unique-file
            tab() { zsh '{{Repository.Root}}/tests/Holdfast.Cli.Tests/Packaging/press-tab.zsh' {{shell}} "$@"; }
            tab $'clu\tcr\t--prof\tw\t--profile=l\t' $'backup uniq\t' >lines
            diff lines - <<END
            cluster create --profile wan --profile=lan
            backup unique-file
            END
            """
        );

    private static async Task<string> CompleteAsync(string line, string runDirectory)
    {
        var ran = await CommandLineRun.OfAsync([
            "completion-candidates",
            "--run-dir",
            runDirectory,
            "--",
            .. line.Split(' '),
        ]);

        Assert.Equal((0, ""), (ran.Exit, ran.Error));
        return string.Join(' ', ran.Lines.Select(candidate => candidate.Split('\t')[0]));
    }
}
