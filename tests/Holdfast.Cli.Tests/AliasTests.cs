using System.CommandLine.Parsing;
using Holdfast.Agent.Declarations;
using Holdfast.Cli.CommandLine;

namespace Holdfast.Cli.Tests;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class AliasTests
{
    private const string VaultKeys = "vault: /srv/vault, password-file: /etc/key";

    [Theory]
    [InlineData("approval % 3f2a", "refuse", "reject")]
    [InlineData("cluster % show", "authority", "ca")]
    [InlineData("cluster %", "move-store", "migrate-store")]
    [InlineData("config % validate", "check", "validate")]
    [InlineData("console %", "address", "url")]
    [InlineData("node % b", "confirm-down", "confirm-fenced")]
    [InlineData("node % b", "evict", "remove")]
    [InlineData("% web", "rehearse", "test-failover")]
    [InlineData("resource % start stop", "online", "start")]
    [InlineData("resource % start stop", "offline", "stop")]
    [InlineData("role maintenance web % 2h", "--for", "--duration")]
    [InlineData("snapshots % 2s", "--give-up-after", "--retry-timeout")]
    [InlineData("cluster token % 10m", "--lifetime", "--ttl")]
    [InlineData("role failback web %", "--no", "--decline")]
    [InlineData("access certificate ops viewer % ops.pem", "--out", "--output")]
    [InlineData("database backup orders --data /srv/db % /opt/bin", "--programs", "--bindir")]
    public void A_command_line_alias_parses_like_the_original(string line, string original, string alias)
    {
        Assert.Equal(Parse(original), Parse(alias));

        string[] Parse(string word)
        {
            var parsed = HoldfastCommandLine.Build().Parse(line.Replace("%", word, StringComparison.Ordinal));
            Assert.Empty(parsed.Errors);
            var values = parsed.CommandResult.Children.Select(child =>
                $"{(child as OptionResult)?.Option.Name}={string.Join(' ', child.Tokens)}"
            );
            return [UsageErrors.PathOf(parsed), .. values];
        }
    }

    [Theory]
    [InlineData("run: %, scratch: /srv/scratch", "proof", "verify")]
    [InlineData("run: prune, %: { daily: 7 }", "keep", "retention")]
    [InlineData("run: check, %: Europe/Berlin", "zone", "timezone")]
    [InlineData("run: check, %: [sun]", "not-on", "exclude-days")]
    [InlineData("run: check, %: { node: 1 }", "caps", "concurrency")]
    public void A_job_alias_is_stored_like_the_original(string keys, string original, string alias)
    {
        AssertSameRole($"{{ kind: Job, name: j, {VaultKeys}, {keys} }}", original, alias);
        AssertSameRole($"{{ name: j, resources: {{ job: {{ type: job, {VaultKeys}, {keys} }} }} }}", original, alias);
    }

    [Theory]
    [InlineData("at-once", "immediate")]
    [InlineData("ask", "manual")]
    public void A_failback_alias_is_stored_like_the_original(string original, string alias) =>
        AssertSameRole("{ name: web, failback: % }", original, alias);

    [Theory]
    [InlineData("keep: { daily: 7 },\nretention: { daily: 1 }", "is an alias of keep")]
    [InlineData("keep: { daily: 7 },\ntimezone: Nowhere", "not a known time zone")]
    public void An_error_in_an_alias_is_reported_at_its_line(string keys, string message)
    {
        var result = DeclarationReader.Read($"{{ kind: Job, name: j, run: prune, {VaultKeys}, {keys} }}", "f", null);

        var problem = Assert.Single(result.Problems);
        Assert.Equal(2, problem.Line);
        Assert.Contains(message, problem.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{ kind: Job, name: j, run: command, command: [/bin/true] }", "1 job (j)")]
    [InlineData("{ kind: Calendar, name: c, days: [sun] }", "1 calendar (c)")]
    public async Task Config_validate_names_jobs_and_calendars(string yaml, string summary)
    {
        var ran = await CommandLineRun.OfAsync(["config", "validate", "-"], yaml);

        Assert.Equal($"standard input is valid: {summary}.\n", ran.Out);
    }

    private static void AssertSameRole(string yaml, string original, string alias)
    {
        var expected = DeclarationReader.Read(yaml.Replace("%", original, StringComparison.Ordinal), "f", null);
        var actual = DeclarationReader.Read(yaml.Replace("%", alias, StringComparison.Ordinal), "f", null);

        Assert.Empty(actual.Problems);
        Assert.Equal(Assert.Single(expected.Roles), Assert.Single(actual.Roles));
    }
}
