using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Manual;
using Holdfast.Cli.Tests.Files;

namespace Holdfast.Cli.Tests.Packaging;

[Tier(Tier.Quick), Area(Area.Upgrade)]
public sealed class ManPageTests
{
    [Fact]
    public void A_new_command_gets_a_page_and_an_internal_one_does_not()
    {
        var root = HoldfastCommandLine.Build();
        root.Add(new Verb("novel", "Do something new. More text.", "holdfast novel"));

        var pages = ManPage.All(root);

        Assert.Contains("\nholdfast\\-novel \\- Do something new\n", pages["holdfast-novel.1"]);
        Assert.Contains(@"\fBholdfast\-novel\fR(1)", pages["holdfast.1"]);
        Assert.DoesNotContain("holdfast-agent.1", pages.Keys);
    }

    [Theory]
    [InlineData(".so /etc/passwd", @"\&.so /etc/passwd")]
    [InlineData("'a\\fB'\n.b", @"\(aqa\efB\(aq .b")]
    [InlineData("--x …", @"\-\-x \[u2026]")]
    public void Text_never_becomes_markup(string text, string expected) => Assert.Equal(expected, ManPage.Escape(text));

    [Fact]
    [Tier(Tier.Integration)]
    public Task Every_page_is_valid_and_shows_its_options_and_examples() =>
        ProductShell.RunAsync(
            """
            holdfast man-pages pages
            mandoc -T lint -W warning pages/* | grep -v 'missing date' >problems || true
            diff problems /dev/null
            mandoc -T ascii -O width=500 pages/holdfast-cluster-create.1 | sed 's/.\x08//g' >text
            grep -F 'holdfast cluster create [NAME] [options]' text
            grep -F -- '--profile fast|lan|standard|wan' text
            grep -F 'Default: standard.' text
            grep -F -- '--json' text
            grep -F 'holdfast cluster create office --address 10.0.0.11' text
            """
        );
}
