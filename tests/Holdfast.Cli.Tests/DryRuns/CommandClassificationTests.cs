using System.CommandLine;
using Holdfast.Cli.CommandLine;

namespace Holdfast.Cli.Tests.DryRuns;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class CommandClassificationTests
{
    // Each line is a parent command, and those of its subcommands that belong to the class.
    private const string ReadOnly = """
        : audit can-i-reboot cat check completion coverage diff doctor events find help logs ls snapshots stats
        : status version volumes what-if
        access: list
        alert: list mutes show
        alert channel: list
        alert rule: list
        appliance: status
        approval: list show
        calendar: list
        cluster: status watch
        cluster authority: show
        cluster certificate: show
        config: check export schema
        console: address
        console second-factor: show
        database: credentials list status
        disk: status
        fleet: activity env list log ls show snapshots
        fleet authority: show
        fleet token: list
        history: status
        job: calendar history list show
        key: list
        node: list show test
        policy: history list preview show status unmanaged
        recover: runbook status
        recover key: show verify
        recovery: list show
        report: list show
        resource: types
        role: explain list show standby
        scheduler: list
        secret: list
        settings: show test-database
        sso: show
        sync: conflicts list locks preview show test
        token: list
        user: list
        vault: cat check list pins probe
        vault key: list
        vault-server: user
        vm: show
        volume: list
        """;

    // These create, start, pause or switch something, and lose nothing.
    private const string Lossless = """
        : backup copy dev init mount rehearse support-bundle vault-server
        access: certificate
        alert: acknowledge mute unmute
        alert channel: add test
        appliance: init
        approval: refuse
        cluster: create maintenance profile start token voters
        console second-factor: set
        coverage: accept protect withdraw
        database: backup dump log prove
        disk: create grow pause rate resume verify
        fleet: add backup check copy download enroll recover repair set-url
        fleet token: create
        history: move
        iscsi: serve
        job: pause resume
        key: add
        node: deploy join pause renew-certificate resume
        policy: rename run
        recover: protect
        recover key: create
        recovery: backup resume send-keys
        report: send
        resource: add online
        role: maintenance start
        scheduler: start
        sso: link
        sync: pause resume
        token: create transfer
        user: add
        vault: copy create init repair rotate seed sheet
        vault key: add
        vm: console resize start verify
        volume: create move
        """;

    // Another program starts these, to carry out what was already requested.
    private const string Internal = """
        : agent completion-candidates helper image-helper man-pages management rehearsal volume-worker worker write-back
        database: archive await-start fetch member seed swap
        fleet: run serve
        recover: plan run-drill save-volume scenarios unfinished vm-files
        sync: lock-guard serve
        """;

    private static readonly Dictionary<string, Command> Commands = Walk(HoldfastCommandLine.Build(), "").ToDictionary();

    [Fact]
    public void Every_command_is_either_marked_as_destructive_or_listed_here()
    {
        var listed = (
            from line in $"{ReadOnly}\n{Lossless}\n{Internal}".Split('\n')
            let parts = line.Split(": ")
            from name in parts[1].Split(' ')
            select $"{parts[0]} {name}".Trim()
        ).ToHashSet();

        listed.SymmetricExceptWith(
            Commands
                .Where(one => one.Value.Action is not null && one.Value is not Verb { IsDestructive: true })
                .Select(one => one.Key)
        );

        Assert.True(
            listed.Count == 0,
            $"Call Verb.Destructive, or correct the lists, for: {string.Join(", ", listed)}"
        );
    }

    [Fact]
    public void Destructive_commands_have_both_flags_and_no_other_command_has_yes() => Assert.All(Commands, one =>
        {
            var isDestructive = one.Value is Verb { IsDestructive: true };
            var options = one.Value.Options.Select(option => option.Name).ToList();
            Assert.Equal(isDestructive ? 1 : 0, options.Count(name => name == "--yes"));
            if (isDestructive)
                Assert.Single(options, "--dry-run");
        });

    [Theory]
    [InlineData("recover", "lost nodes or storage", "'restore'")]
    [InlineData("recovery", "snapshots that are in use", "'recover'")]
    [InlineData("restore", "files or an image", "'recover'")]
    [InlineData("cluster recover", "quorum", "'holdfast recover'")]
    [InlineData("volume", "shared volumes", "'volumes'")]
    [InlineData("volumes", "back up", "'volume'")]
    public void The_first_help_line_tells_similar_commands_apart(string path, string purpose, string other)
    {
        var summary = CommandTree.Summary(Commands[path]);

        Assert.Contains(purpose, summary, StringComparison.Ordinal);
        Assert.Contains(other, summary, StringComparison.Ordinal);
        Assert.InRange(summary.Length, 1, 76);
    }

    private static IEnumerable<(string Path, Command Command)> Walk(Command parent, string prefix) =>
        parent.Subcommands.SelectMany(one => Walk(one, $"{prefix}{one.Name} ").Prepend((prefix + one.Name, one)));
}
