using Holdfast.Cli.Tests.Files;
using Holdfast.Testing.Manual;

namespace Holdfast.Cli.Tests;

/// <summary>Runs the <c>sh</c> blocks of a guide in order, in one shell, in an empty directory.</summary>
[Tier(Tier.Integration), Area(Area.Management)]
public sealed class GuideTests
{
    [Fact]
    public Task The_getting_started_guide_succeeds_as_written() => FollowAsync("getting-started.md");

    [Theory]
    [Slow]
    [InlineData("back-up-and-restore-files.md")]
    [InlineData("sync.md")]
    [InlineData("migrate.md")]
    public Task The_commands_of_a_guide_succeed_as_written(string guide) => FollowAsync(guide);

    [Fact]
    public async Task A_failing_command_in_a_list_item_fails_the_guide()
    {
        var blocks = BlocksOf("1. Step\n\n   ```sh\n   false | cat\n   ```\n```text\nout\n```\n```sh\ntrue\n```\n");

        Assert.Equal(["false | cat\n", "true\n"], blocks);
        await Assert.ThrowsAsync<Xunit.Sdk.TrueException>(() => ProductShell.RunAsync(string.Concat(blocks)));
    }

    private static async Task FollowAsync(string guide)
    {
        var blocks = BlocksOf(await File.ReadAllTextAsync(Path.Combine(Repository.Root, "docs", "guides", guide)));

        Assert.NotEmpty(blocks);
        var script = string.Concat(blocks);
        var console = $"127.0.0.1:{TestPorts.Reserve()}"; // The default port may be in use on this machine.
        await ProductShell.RunAsync(script.Replace("127.0.0.1:7400", console, StringComparison.Ordinal));
    }

    private static string[] BlocksOf(string markdown) =>
        [.. CodeBlock.Parse(markdown).Select(block => block.Script).OfType<string>()];
}
