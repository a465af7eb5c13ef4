using System.Text;
using Holdfast.Cli.CommandLine;

namespace Holdfast.Cli.Tests;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class ConfigCheckTests
{
    private const string Job = "kind: Job\nname: j\nvault: /v\npassword-file: /p\n";
    private const string Policy = "kind: Policy\nname: p\nitems: [{ directory: /srv }]\nvaults: [main]\n";

    [Theory]
    [InlineData(Job + "run: backup\npaths: [srv]", ":6:8: roles.j.resources.job.paths: is 'srv'")]
    [InlineData(Job + "run: backup\npaths: [/srv]\none-file-system: maybe", "must be on or off")]
    [InlineData(Job + "run: prune\nkeep: { dayly: 7 }", "is not a retention rule")]
    [InlineData("roles: { a: { affinity: [b] }, b: { affinity: [a] } }", "form a cycle")]
    [InlineData(Policy + "schedule: every 1 fortnight", "policies.p.schedule.when: '1 fortnight' is not a duration")]
    [InlineData(Policy + "schedule: { when: every 1h, full-every: soon }", "'soon' is not a duration")]
    [InlineData(Policy + "schedule: every 1h\nverification: { check: '@daily', read: 9/7 }", "verification.read")]
    public async Task What_apply_refuses_on_any_cluster_is_refused(string yaml, string message)
    {
        var ran = await CheckAsync(yaml);

        Assert.Equal(2, ran.Exit);
        Assert.Contains(message, ran.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Job + "run: backup\npaths: [/srv]\none-file-system: true")]
    [InlineData("roles: { a: { affinity: [elsewhere] } }")]
    [InlineData("\uFEFFname: a")]
    [InlineData("name: a\r---\rkind: Policy\rname: p\ritems: [{ volume: '*' }]\rvaults: [v]\rschedule: every hour\r")]
    [InlineData(
        "kind: Policy\nname: p\nitems: [{ database: '*' }, { node: a }, { shared-volume: s }]\nvaults: [v]\nschedule: '@daily'"
    )]
    public async Task What_some_cluster_accepts_is_valid(string yaml)
    {
        var ran = await CheckAsync(yaml);

        Assert.Equal((0, ""), (ran.Exit, ran.Error));
    }

    [Theory]
    [InlineData(Job + "run: check\nschedule: 0 2 30 2 *")]
    [InlineData(Policy + "schedule: 0 2 31 apr *")]
    public async Task A_schedule_that_is_never_due_is_a_warning(string yaml)
    {
        var ran = await CheckAsync(yaml);

        Assert.Equal(0, ran.Exit);
        Assert.Matches("^warning: .*never runs", ran.Error);
    }

    [Fact]
    public async Task More_roles_than_one_apply_can_create_are_a_warning()
    {
        var ran = await CheckAsync(string.Join("\n---\n", Enumerable.Range(0, 1100).Select(n => $"name: r{n}")));

        Assert.Equal(0, ran.Exit);
        Assert.Contains("in parts", ran.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("-")]
    [InlineData("/dev/zero")]
    public async Task Input_without_a_length_has_the_limit_of_a_file(string path)
    {
        var ran = await CommandLineRun.OfAsync(["config", "check", path], new string('#', 5 << 20));

        Assert.Equal(2, ran.Exit);
        Assert.Contains("[file.too-large]", ran.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void A_line_of_standard_input_is_limited()
    {
        using var reader = new LimitedLineReader(new StringReader("a\r\n\nb\r" + new string('x', 5 << 20)));

        Assert.Equal(("a", "", "b"), (reader.ReadLine(), reader.ReadLine(), reader.ReadLine()));
        Assert.Equal("file.too-large", Assert.Throws<HoldfastException>(reader.ReadLine).Code);
    }

    [Theory]
    [InlineData("paths: [/srv] # Müller", 0)]
    [InlineData("paths: [/srv/Müller]", 2)]
    public async Task Bytes_that_are_not_UTF8_are_refused_in_a_value_only(string line, int exit)
    {
        var path = Path.GetTempFileName();
        try
        {
            await File.WriteAllTextAsync(path, $"{Job}run: backup\n{line}", Encoding.Latin1);

            var ran = await CommandLineRun.OfAsync(["config", "check", path]);

            Assert.Equal((exit, exit != 0), (ran.Exit, ran.Error.Contains(":6:9: contains text that is not UTF-8")));
        }
        finally
        {
            File.Delete(path);
        }
    }

    [Theory]
    [InlineData("snapshots --latest many", "--latest: 'many' is not a whole number.")]
    [InlineData("snapshots --limit-upload fast", "--limit-upload: 'fast' is not a number of KiB or a size")]
    [InlineData("snapshots --limit-upload 0", "--limit-upload must be more than 0")]
    public async Task A_wrong_option_value_is_explained_without_a_type_name(string line, string message)
    {
        var ran = await CommandLineRun.OfAsync(line);

        Assert.Equal(2, ran.Exit);
        Assert.Contains(message, ran.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("500", 500L << 10)]
    [InlineData("10M", 10L << 20)]
    [InlineData("10MB/s", 10L << 20)]
    public void A_bandwidth_option_takes_KiB_or_a_size(string text, long bytes)
    {
        var parsed = HoldfastCommandLine.Build().Parse(["snapshots", "--limit-upload", text]);

        Assert.Equal(bytes, parsed.GetValue<long?>("--limit-upload"));
    }

    private static Task<Ran> CheckAsync(string yaml) => CommandLineRun.OfAsync(["config", "check", "-"], yaml);
}
