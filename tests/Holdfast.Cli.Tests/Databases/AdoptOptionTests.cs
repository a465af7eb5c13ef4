using Holdfast.Cli.Databases.Replicated;

namespace Holdfast.Cli.Tests.Databases;

[Tier(Tier.Quick), Area(Area.Postgres)]
public sealed class AdoptOptionTests
{
    [Theory]
    [InlineData("a", "a", null, null, null)]
    [InlineData("a:/srv/pg:15", "a", "/srv/pg:15", null, null)]
    [InlineData(
        "a:15/main",
        "a",
        "/var/lib/postgresql/15/main",
        "/etc/postgresql/15/main",
        "/usr/lib/postgresql/15/bin"
    )]
    [InlineData("17/x", null, "/var/lib/postgresql/17/x", "/etc/postgresql/17/x", "/usr/lib/postgresql/17/bin")]
    public void It_names_a_node_and_its_directories(
        string text,
        string? node,
        string? data,
        string? config,
        string? bin
    ) => Assert.Equal(new(node, data, config, bin), AdoptOption.Parse(text));

    [Theory]
    [InlineData("")]
    [InlineData("/srv/pg")]
    [InlineData("a:")]
    [InlineData("a:srv/pg")]
    public void Anything_else_is_refused(string text) => Assert.Throws<UsageException>(() => AdoptOption.Parse(text));
}
