using Holdfast.Cli.CommandLine;

namespace Holdfast.Cli.Tests;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class SiblingSyntaxTests
{
    [Theory]
    [InlineData(
        "vault create --location /v office --password-file=/p",
        "vault create office location=/v passwordFile=/p"
    )]
    [InlineData("node set --dry-run b --jobs 2 --json", "node set --dry-run b --json jobs=2")]
    [InlineData("token create ci level=admin", "token create ci --level admin")]
    [InlineData("vault-server user add anna", "vault-server user anna")]
    [InlineData("vault-server user add", "vault-server user add")]
    [InlineData("backup tag=x", "backup tag=x")]
    public void The_syntax_of_a_sibling_works_and_valid_lines_keep_their_meaning(string typed, string meant)
    {
        var parsed = HoldfastCommandLine.Parse(HoldfastCommandLine.Build(), typed.Split(' '));

        Assert.Null(UsageErrors.Of(parsed));
        Assert.Equal(meant, string.Join(' ', parsed.Tokens.Select(token => token.Value)));
    }
}
