using Holdfast.Cli.CommandLine;

namespace Holdfast.Cli.Tests;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class TopLevelCommandsTests
{
    [Fact]
    public void Only_commands_that_describe_the_others_create_them()
    {
        var names = TopLevelCommands.CreateAll().Select(command => command.Name);

        var needAll = names.Where(name => TopLevelCommands.CreateFor([name]) is not [var only] || only.Name != name);

        Assert.Equal(["completion-candidates", "man-pages", "help"], needAll);
    }

    [Theory]
    [InlineData("--json role list")]
    [InlineData("--run-dir backup --json role list")]
    public void Global_options_may_precede_the_command(string line) =>
        Assert.Equal("role", Assert.Single(TopLevelCommands.CreateFor(line.Split(' '))).Name);

    [Theory]
    [InlineData("-r backup snapshots")]
    [InlineData("--version --help")]
    [InlineData("test-failover web")]
    [InlineData("bakup /home")]
    [InlineData("@arguments")]
    [InlineData("--run-dir")]
    public void Any_other_line_gets_all_commands(string line) =>
        Assert.Equal(TopLevelCommands.CreateAll().Length, TopLevelCommands.CreateFor(line.Split(' ')).Length);
}
