using Holdfast.Agent.Declarations;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Configuration.Jobs;

namespace Holdfast.Agent.Tests.Declarations;

[Tier(Tier.Quick), Area(Area.Cluster)]
public sealed class ValueSpellingTests
{
    [Theory]
    [InlineData("500", 500)]
    [InlineData("10b", 10)]
    [InlineData("10m", 10L << 20)]
    [InlineData("10MB", 10L << 20)]
    [InlineData(" 10 MiB ", 10L << 20)]
    [InlineData("10Mi", 10L << 20)]
    [InlineData("1.5G", 3L << 29)]
    [InlineData("9223372036854775807", long.MaxValue)]
    public void Every_size_unit_is_a_power_of_1024(string text, long expected)
    {
        Assert.True(ByteSize.TryParse(text, out var bytes));
        Assert.Equal(expected, bytes);
    }

    [Theory]
    [InlineData("")]
    [InlineData("M")]
    [InlineData("-1M")]
    [InlineData("1.5")]
    [InlineData("1,5G")]
    [InlineData("10iB")]
    [InlineData("10Mbit")]
    [InlineData("10M/s")]
    [InlineData("8388608T")]
    [InlineData("99999999999999999999999999999999")]
    public void Other_text_is_no_size(string text) => Assert.False(ByteSize.TryParse(text, out _));

    [Theory]
    [InlineData("schedule", "every 1h30m", "every 90m")]
    [InlineData("schedule", "Every 1 hour from end", "every 1h from end")]
    [InlineData("schedule", "every\u00A01h", "every 1h")]
    [InlineData("schedule", "every day", "every 1d")]
    [InlineData("schedule", "every 1w", "every 7d")]
    [InlineData("schedule", "continuous 30 seconds", "continuous 30s")]
    [InlineData("schedule", "@Daily", "@daily")]
    [InlineData("schedule", "0 2 * * sat-sun", "0 2 * * sat,sun")]
    [InlineData("schedule", "0 2 * nov-feb Friday-Monday,wed", "0 2 * nov,dec,jan,feb fri,sat,sun,mon,wed")]
    [InlineData("missed", "run-within 2 hours", "run-within 2h")]
    [InlineData("late", "1 hour", "1h")]
    [InlineData("jitter", "1m30s", "90s")]
    [InlineData("full-every", "2 weeks", "14d")]
    [InlineData("command-timeout", "30 min", "30m")]
    [InlineData("bandwidth", "10M", "10MiB")]
    [InlineData("bandwidth", "1.5 MB/s", "1536KiB")]
    [InlineData("bandwidth", "1T", "1024GiB")]
    [InlineData("window", "6:00-22:00", "06:00-22:00")]
    [InlineData("blackout", "sat, sun 22:00 – 6:00", "sat,sun 22:00-06:00")]
    [InlineData("days", "Mon - Fri", "Mon-Fri")]
    [InlineData("one-file-system", "True", "on")]
    [InlineData("key-cache", "no", "off")]
    public void A_new_spelling_is_stored_as_the_first_release_reads_it(string key, string typed, string stored)
    {
        Assert.Equal(stored, Backup($"{key}: '{typed}'").Text(key));
    }

    [Theory]
    [InlineData("schedule", "every  60m")]
    [InlineData("schedule", "0  2 * MAY Mon-Fri")]
    [InlineData("late", "1.5h")]
    [InlineData("bandwidth", "1024KiB")]
    [InlineData("window", "last friday of month 18:00-24:00")]
    [InlineData("days", "2026-12-24..2027-01-02")]
    public void A_released_spelling_is_stored_as_typed(string key, string typed)
    {
        Assert.Equal(typed, Backup($"{key}: '{typed}'").Text(key));
    }

    [Theory]
    [InlineData("quota", "500gb", "500gb")] // Another spelling would restart the server.
    [InlineData("quota", "1.5 TiB", "1536G")]
    [InlineData("ttl", "60s", "60s")]
    [InlineData("ttl", "1 minute", "1m")]
    [InlineData("append-only", "true", "yes")]
    [InlineData("read", "1/7", "1/7")]
    [InlineData("max-unused", "200MiB", "200M")]
    public void Properties_of_other_types_follow_the_same_rule(string key, string typed, string stored) =>
        Assert.Equal(stored, StoredSpelling.Of(key, PropertyValue.Of(typed)).Text);

    // Otherwise a new spelling would pass validation, reach the store, and be misread by an older node.
    [Fact]
    public void Every_property_that_validates_a_duration_is_normalized()
    {
        var checkedNames = new List<string>();
        foreach (var type in ResourceTypes.All)
        {
            var job = Backup("");
            foreach (var rule in type.Properties.Where(rule => rule.Shape == PropertyShape.Text))
            {
                var properties = job.Properties.Clear();
                foreach (var required in type.Properties.Where(other => other.Required))
                    properties = properties.SetItem(required.Name, PropertyValue.Of("x"));
                var resource = job with
                {
                    Type = type.Name,
                    Properties = properties.SetItem(rule.Name, PropertyValue.Of("?")),
                };
                var role = new RoleSpec { Name = new("r"), Resources = [resource] };
                if (!type.Validate(role, resource).Any(problem => problem.Message == Durations.Complaint("?")))
                    continue;

                checkedNames.Add(rule.Name);
                Assert.Equal("2s", StoredSpelling.Of(rule.Name, PropertyValue.Of("2 seconds")).Text);
            }
        }

        Assert.Contains("check-interval", checkedNames);
    }

    [Fact]
    public void Values_in_lists_and_maps_are_normalized()
    {
        var job = Job(
            "run: prune\nretention: { within: 2 weeks, within-daily: 1m, tag: 1 day }\nretries: { back-off: 2 min }\nwindow: ['1:00-2:00', sun]"
        );

        Assert.Equal(["1 day", "14d", "1m"], job.Map("keep").Values);
        Assert.Equal("2m", job.Map("retries")["back-off"]);
        Assert.Equal(["01:00-02:00", "sun"], job.Phrases("window").AsEnumerable());
    }

    [Fact]
    public void Roles_and_calendars_take_the_same_forms()
    {
        var result = Read(
            """
            name: web
            restarts: 3 in 1 hour
            failback: window 2:00 - 4:00
            resources:
              a: { type: process, command: [sleep], start-timeout: 1m30s }
              b: { type: process, command: [sleep], critical: No }
            ---
            { kind: Calendar, name: weekend, days: 'sat, sun' }
            """
        );

        var role = result.Roles[0];
        Assert.Equal(new Budget(3, TimeSpan.FromHours(1)), role.Restarts);
        Assert.Equal("window 02:00-04:00", PolicyText.Format(role.Failback));
        Assert.Equal(TimeSpan.FromSeconds(90), role.Resources[0].StartTimeout);
        Assert.True(role.Resources[1].NonCritical);
        Assert.Equal("sat,sun", Assert.Single(result.Calendars[0].Days));
    }

    [Fact]
    public void A_schedule_for_30_February_still_loads_and_is_a_warning()
    {
        var result = Read("kind: Job\nname: j\nrun: command\ncommand: [x]\nschedule: 0 2 30 2 *");

        Assert.NotNull(JobReading.Find(result.Roles[0]));
        Assert.Equal(5, Assert.Single(result.Warnings).Line);
        Assert.Empty(Read("kind: Job\nname: j\nrun: command\ncommand: [x]\nschedule: 0 2 29 2 *").Warnings);
    }

    [Fact]
    public void The_desired_state_of_one_job_does_not_start_the_next()
    {
        const string Command = "kind: Job, run: command, command: [x]";
        var result = Read($"{{ {Command}, name: a, desired: online }}\n---\n{{ {Command}, name: b }}");

        var stopped = result.Roles[1] with { Desired = DesiredState.Offline };
        Assert.Equal(DesiredState.Offline, result.Over(stopped, result.Roles[1]).Desired);
    }

    private static ResourceSpec Backup(string lines) => Job($"run: backup\npaths: [/srv]\n{lines}");

    private static ResourceSpec Job(string lines) =>
        Read($"kind: Job\nname: j\nvault: /v\npassword-file: /p\n{lines}").Roles[0].Resources[0];

    private static DeclarationResult Read(string yaml)
    {
        var result = DeclarationReader.Read(yaml, "f", null);
        result.ThrowIfInvalid();
        return result;
    }
}
