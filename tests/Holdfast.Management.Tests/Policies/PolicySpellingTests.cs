using System.Text.Json;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Policies;

namespace Holdfast.Management.Tests.Policies;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class PolicySpellingTests
{
    private const string Released = """
        kind: Policy
        name: p
        suspended: true
        items: [{ directory: /srv }]
        vaults: [main]
        schedule: { when: every 90m, bandwidth: 10MiB, window: ['06:00-22:00'] }
        retention: { keep: { within: 6m }, when: '0 2 * * sat,sun', delay: 7d }
        verification: { check: every 7d, read: 50G, verify: every 1d, scratch: /s, sample: 500M }
        """;

    [Fact]
    public void YAML_is_stored_in_spellings_that_the_first_release_reads()
    {
        var typed = Read(
            """
            kind: Policy
            name: p
            suspended: Yes
            items: [{ directory: /srv }]
            vaults: [main]
            schedule: { when: every 1h30m, bandwidth: 10MB, window: ['6:00-22:00'] }
            retention: { keep: { within: 6 months }, when: 0 2 * * sat-sun, delay: 1 week }
            verification: { check: every 1w, read: 50 GiB, verify: every day, scratch: /s, sample: 500mb }
            """
        );

        Assert.Equal(Stored(Read(Released)), Stored(typed));
    }

    [Theory]
    [InlineData("Daily at 03:30", "30 3 * * *")]
    [InlineData("weekdays at 8:05", "5 8 * * 1-5")]
    [InlineData("Sundays at 00:00", "0 0 * * 0")]
    [InlineData("Saturdays at 23:59", "59 23 * * 6")]
    [InlineData("Monthly on day 28 at 04:00", "0 4 28 * *")]
    [InlineData("Every 6 hours", "every 6h")]
    [InlineData("On demand", "on-demand")]
    [InlineData("Daily at 24:00", "Daily at 24:00")]
    [InlineData("Monthly on day 31 at 04:00", "Monthly on day 31 at 04:00")]
    public void A_schedule_may_be_written_as_the_console_shows_it(string words, string stored) =>
        Assert.Equal(stored, new PolicySchedule { When = words }.When);

    [Theory]
    [InlineData("Daily at 24:00")]
    [InlineData("Weekends at 02:00")]
    [InlineData("Monthly on day 31 at 04:00")]
    public void Wrong_words_are_not_reported_as_a_cron_expression(string words)
    {
        var policy = PolicySamples.Gold with { Schedule = new() { When = words } };

        Assert.Contains("Use daily, weekdays", Assert.Single(PolicySamples.Compile(policy).Problems).Message);
    }

    [Fact]
    public void A_mistake_in_the_schedule_is_reported_with_its_YAML_key() =>
        Assert.StartsWith("schedule.pre-command", PolicyText.AsWritten(new("schedule.preCommand", "is wrong.")));

    [Fact]
    public void So_is_JSON()
    {
        var typed = JsonSerializer.Deserialize(
            """
            {
              "name": "p", "suspended": true, "things": [{ "kind": "tree", "name": "/srv" }], "vaults": ["main"],
              "schedule": { "when": "every 1h30m", "bandwidth": "10MB", "window": ["6:00-22:00"] },
              "retention": { "keep": { "within": "6 months" }, "when": "0 2 * * sat-sun", "delay": "1 week" },
              "verification": {
                "checkWhen": "every 1w", "checkRead": "50 GiB", "proofWhen": "every day",
                "scratch": "/s", "sample": "500mb"
              }
            }
            """,
            PolicyJson.Default.Policy
        )!;

        Assert.Equal(Stored(Read(Released)), Stored(typed));
    }

    [Fact]
    public void A_stored_policy_for_30_February_keeps_its_jobs_and_has_a_warning()
    {
        var policy = Read(Released.Replace("every 90m", "0 2 30 2 *", StringComparison.Ordinal));

        var compiled = PolicyCompiler.Compile(
            policy,
            [new("main", "/v", "/p")],
            new([new("a", true)], [], []),
            PolicySamples.Schema
        );

        Assert.Empty(compiled.Problems);
        Assert.Contains(compiled.Jobs, job => job.Purpose == "backup");
        Assert.Contains(compiled.Warnings, warning => warning.Message.Contains("never runs", StringComparison.Ordinal));
    }

    private static string Stored(Policy policy) => JsonSerializer.Serialize(policy, PolicyJson.Default.Policy);

    private static Policy Read(string yaml)
    {
        var (policies, problems) = PolicyText.Read(yaml, "f");
        Assert.Empty(problems);
        return Assert.Single(policies);
    }
}
