using Holdfast.Cli.CommandLine;
using Holdfast.Vault.Repository;

namespace Holdfast.Cli.Tests.ResticHabits;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class ResticSyntaxTests : ResticHabitTest
{
    [Theory]
    [InlineData("-r v -q backup /a", "backup -r v -q /a")]
    [InlineData("-r backup -p check snapshots", "snapshots -r backup -p check")]
    [InlineData("--json --repo=v key -vv list", "key list --json --repo=v -vv")]
    [InlineData("--vault v vault repair index --apply", "vault repair index --vault v --apply")]
    [InlineData("vault repair --vault v index --apply", "vault repair index --vault v --apply")]
    [InlineData("vault repair --from index --vault v", "vault repair --from index --vault v")]
    [InlineData("--tag a -x backup --stdin-from-command -- ls -r", "backup --tag a -x --stdin-from-command -- ls -r")]
    [InlineData("--run-dir role role list", "--run-dir role role list")]
    [InlineData("--tag prune backup /a", "prune --tag backup /a")]
    [InlineData("--tag forget latest", "--tag forget latest")]
    public void Options_before_the_command_move_behind_it(string typed, string parsed) =>
        Assert.Equal(parsed.Split(' '), ArgumentOrder.CommandFirst(HoldfastCommandLine.Build(), typed.Split(' ')));

    [Theory]
    [InlineData("-r v repair index", "'holdfast vault repair'")]
    [InlineData("cache --cleanup", "limits its own size")]
    [InlineData("--insecure-tls -r v snapshots", "--cacert")]
    [InlineData("backup --pack-size 64 /a", "16 MiB")]
    [InlineData("snapshots --last", "--latest 1")]
    [InlineData("backup -q -v /a", "cannot be combined")]
    [InlineData("backup --verbose=much /a", "not a verbosity level")]
    [InlineData("restore latest -t o --overwrite sometimes", "if-newer")]
    [InlineData("restore latest -t o --overwrite never --no-overwrite", "cannot be combined")]
    [InlineData("restore latest -t o --overwrite never --instant", "cannot be combined")]
    [InlineData("backup --image disk --skip-if-unchanged", "cannot be used with --image")]
    public async Task What_is_not_supported_is_refused_with_the_alternative(string line, string hint)
    {
        var ran = await CommandLineRun.OfAsync(line);

        Assert.Equal(2, ran.Exit);
        Assert.Contains(hint, ran.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_quiet_cron_script_prints_nothing_but_listings()
    {
        string[][] script =
        [
            ["unlock"],
            ["backup", "--one-file-system", "--exclude-caches", "--no-scan", "--tag", "cron", Data],
            ["backup", "--stdin-from-command", "--", "echo", "dump"],
            ["backup", "--tag", "cron", "--retry-lock", "0", Data],
            ["forget", "--tag", "cron", "--group-by", "paths,tags", "-d", "1", "--compact", "--prune"],
            ["prune"],
            ["check", "--with-cache"],
            ["restore", "latest", "--sparse", "--target", Scratch["out"]],
        ];

        foreach (var command in script)
            Assert.Equal(
                new Ran(0, "", ""),
                await RunInAsync([Repository, "RESTIC_PASSWORD=secret"], ["-q", .. command])
            );

        Assert.Equal("2 snapshots", (await SucceedsAsync("-q", "snapshots", "--compact")).Lines[^1]);
        Assert.Contains(
            "would be",
            (await SucceedsAsync("-q", "forget", "-l", "1", "-n")).Out,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Quiet_hides_neither_warnings_nor_damage()
    {
        var backup = await FailsAsync("backup.incomplete", "backup", "-q", Data, Scratch["missing"]);
        Assert.Contains("warning: ", backup.Error, StringComparison.Ordinal);

        File.Delete(Scratch[$"vault/data/{FilesIn("vault/data")[0]}"]);
        var check = await Scratch.RunAsync("check", "-q");

        Assert.Equal(4, check.Exit);
        Assert.Contains("error: ", check.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Verbose_names_the_vault_and_at_level_two_every_file()
    {
        Scratch.Write("data/same", "same");
        var first = await SucceedsAsync("backup", "-v", Data);
        Scratch.Write("data/a", "changed");
        Scratch.Write("data/b", "added");

        Assert.Contains("from HOLDFAST_VAULT", first.Out, StringComparison.Ordinal);
        Assert.DoesNotContain($"{Data}/a", first.Out, StringComparison.Ordinal);
        foreach (
            var level in (string[][])
                [
                    ["-vv"],
                    ["--verbose=2"],
                    ["--verbose", "--verbose"],
                ]
        )
        {
            var listing = (await SucceedsAsync(["backup", "--dry-run", .. level, Data])).Out;
            Assert.Matches("(?m)^modified .*/data/a$", listing);
            Assert.Matches("(?m)^new .*/data/b$", listing);
            Assert.Matches("(?m)^unchanged .*/data/same$", listing);
        }

        Assert.Matches(
            "(?m)^create .*/data/a$",
            (await SucceedsAsync("restore", "-vv", "latest", "-t", Scratch["out"])).Out
        );
    }

    [Fact]
    public async Task Restics_short_option_for_hourly_snapshots_is_not_mistaken_for_a_host()
    {
        await SucceedsAsync("backup", "--host", "web", "--time", "2020-01-01 10:00:00", Data);
        await SucceedsAsync("backup", "--host", "web", "--time", "2020-01-01 11:00:00", Data);

        var ran = await FailsAsync("usage.invalid", "forget", "--host", "web", "-H", "24", "-d", "1");

        Assert.Contains("--keep-hourly 24", ran.Error, StringComparison.Ordinal);
        Assert.Equal(2, SnapshotCount);
        await SucceedsAsync("forget", "-H", "web", "-d", "1");
        Assert.Equal(1, SnapshotCount);

        await SucceedsAsync("backup", "--host", "", Data);
        var listed = await SucceedsAsync("snapshots", "--json");
        var host = HostName.Current;
        Assert.Contains($"\"hostname\":\"{host}\"", listed.Out, StringComparison.Ordinal);
    }
}
