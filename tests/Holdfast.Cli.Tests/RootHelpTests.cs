using Holdfast.Cli.CommandLine;

namespace Holdfast.Cli.Tests;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class RootHelpTests
{
    [Fact]
    public async Task The_default_help_lists_common_commands_and_points_to_the_rest()
    {
        var help = await CommandLineRun.OfAsync("--help");

        Assert.Contains("\n  status ", help.Out, StringComparison.Ordinal);
        Assert.DoesNotContain("\n  iscsi ", help.Out, StringComparison.Ordinal);
        Assert.Contains("holdfast help --all", help.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Every_public_command_is_listed_once_within_80_columns()
    {
        var help = await CommandLineRun.OfAsync("help --all");

        foreach (var command in HoldfastCommandLine.Build().Subcommands.Where(command => !command.Hidden))
            Assert.Single(help.Lines, line => line.StartsWith($"  {command.Name} ", StringComparison.Ordinal));
        Assert.Contains("Back up and restore:\n  backup ", help.Out, StringComparison.Ordinal);
        Assert.All(help.Lines, line => Assert.InRange(line.Length, 1, 80));
    }

    [Theory]
    [InlineData("agent")]
    [InlineData("management")]
    [InlineData("rehearsal")]
    [InlineData("worker")]
    public async Task An_internal_command_is_not_listed_but_has_its_own_help(string name)
    {
        var root = await CommandLineRun.OfAsync("help --all");
        var own = await CommandLineRun.OfAsync($"{name} --help");

        Assert.DoesNotContain($"\n  {name} ", root.Out, StringComparison.Ordinal);
        Assert.Contains("Options:", own.Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("unpin", "Did you mean 'holdfast vault unpin'?")]
    [InlineData("watch", "'holdfast cluster watch'")]
    [InlineData("--tag snapshots latest", "Put '--tag' after 'holdfast snapshots'.")]
    public async Task A_misplaced_command_or_option_gets_a_hint(string line, string hint)
    {
        var ran = await CommandLineRun.OfAsync(line);

        Assert.Equal(2, ran.Exit);
        Assert.Contains(hint, ran.Error, StringComparison.Ordinal);
    }
}
