using System.Text.RegularExpressions;
using Holdfast.Cli.Tests.Files;

namespace Holdfast.Cli.Tests;

/// <summary>Runs the <c>sh</c> blocks of a guide in order, in one shell, in an empty directory.</summary>
[Tier(Tier.Integration), Area(Area.Management)]
public sealed partial class GuideTests
{
    [Theory]
    [InlineData("getting-started.md")]
    [InlineData("back-up-and-restore-files.md")]
    [InlineData("sync-folders.md")]
    [InlineData("coming-from-rsync.md")]
    public async Task The_commands_of_a_guide_succeed_as_written(string guide)
    {
        var blocks = BlocksOf(await File.ReadAllTextAsync(Path.Combine(Repository.Root, "docs", "guides", guide)));

        Assert.NotEmpty(blocks);
        await ProductShell.RunAsync(string.Concat(blocks));
    }

    [Fact]
    public async Task A_failing_command_in_a_list_item_fails_the_guide()
    {
        var blocks = BlocksOf("1. Step\n\n   ```sh\n   false | cat\n   ```\n```text\nout\n```\n```sh\ntrue\n```\n");

        Assert.Equal(["false | cat\n", "true\n"], blocks);
        await Assert.ThrowsAsync<Xunit.Sdk.TrueException>(() => ProductShell.RunAsync(string.Concat(blocks)));
    }

    // The indentation of a list item is removed, so that here-documents end where they appear to.
    private static string[] BlocksOf(string markdown) =>
        [
            .. from block in ShellBlock().Matches(markdown)
            select block.Groups["body"].Value.Replace("\n" + block.Groups["indent"], "\n", StringComparison.Ordinal)[
                1..
            ],
        ];

    [GeneratedRegex("^(?<indent> *)```sh(?<body>\n.*?)^ *```$", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex ShellBlock();
}
