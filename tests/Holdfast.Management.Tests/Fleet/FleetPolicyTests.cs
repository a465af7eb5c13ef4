using System.Text.Json;
using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Fleet;
using Holdfast.Management.Policies;
using Holdfast.Management.Tests.Policies;
using static Holdfast.Management.Tests.Fleet.FleetSamples;

namespace Holdfast.Management.Tests.Fleet;

[Tier(Tier.Quick), Area(Area.Fleet)]
public sealed class FleetPolicyTests
{
    private const string Home = "fleet: [{ machines: '*', paths: [/home] }]\n";

    private const string AllKinds = """
        kind: Policy
        name: office
        fleet:
          - { label: windows, paths: ['C:\Users', '\\nas\share'], exclude: ['*.tmp'] }
          - { machines: db-?, command: "dump 'shop'", file: shop.sql, allow-empty: on }
          - { machines: web-*, whole-machine: on }
          - { machines: kvm, image: /dev/vg/vm }
          - { machines: pg, database: orders, data: /var/lib/pg }
        vaults: [far]
        schedule: { when: every 6h, window: [22:00-06:00], bandwidth: 5MiB, command-timeout: 1h }
        retention: { keep: { daily: 7 } }
        rpo: 1d
        """;

    [Fact]
    public void Fleet_items_survive_yaml_and_json_and_compile_to_the_servers_jobs()
    {
        var json = JsonSerializer.Serialize(Read(PolicyText.Write(Read(AllKinds))), PolicyJson.Default.Policy);
        var policy = JsonSerializer.Deserialize(json, PolicyJson.Default.Policy)!;

        var jobs = Compile(policy).Jobs;

        Assert.Equal(
            [
                @"files|windows|C:\Users,\\nas\share|*.tmp|||",
                "command|db-?|||dump 'shop'|shop.sql|",
                "machine|web-*|||||",
                "image|kvm|/dev/vg/vm||||",
                "database|pg|/var/lib/pg|||orders|postgresql",
            ],
            jobs.Select(job =>
                $"{job.Kind}|{job.Machines}{job.Label}|{string.Join(',', job.Paths)}|{string.Join(',', job.Exclude)}|"
                + $"{job.Command}|{job.DataName}|{job.Engine}"
            )
        );
        Assert.Equal(["bandwidth", "command-timeout", "schedule", "window"], jobs[0].Schedule.Keys);
        Assert.Equal("command", Assert.Single(jobs, job => job.AllowEmpty).Kind);
        Assert.Equal((86400, "7"), (jobs[0].RpoSeconds, jobs[0].Retention.Keep["daily"]));
        Assert.Equal(PolicySamples.Far.Location, Assert.Single(jobs[0].Copies!).Location);
        Assert.True(PolicySamples.Compile(policy) is { Problems: [], Jobs: [] });
    }

    [Fact]
    public void A_copy_reaches_the_fleet_server_with_its_own_rules()
    {
        const string Copies = "copies: [{ vault: far, window: 22:00-06:00, retention: { keep: { monthly: 12 } } }]";
        var policy = Read(PolicyText.Write(Read(Header + Home + Copies)));

        var job = Assert.Single(Compile(policy).Jobs);

        var rules = Assert.Single(job.CopyRules!);
        Assert.Equal(Assert.Single(job.Copies!).Location, rules.Location);
        Assert.Equal(("12", "window"), (rules.Retention.Keep["monthly"], Assert.Single(rules.Schedule.Keys)));
        var wrong = PolicyText.Check(Header + Home + Copies.Replace("22:00-", ""), "p.yaml", PolicySamples.Schema);
        Assert.NotEmpty(wrong.Item2);
    }

    [Fact]
    public void An_edit_changes_the_revision_but_not_the_name_under_which_snapshots_are_retained()
    {
        var before = Compile(Read(Header + Home));

        var after = Compile(Read(Header + "fleet: [{ label: web, paths: [/srv] }]"));

        Assert.Equal("office-files-a765ee39", before.Jobs[0].Name);
        Assert.Equal(before.Jobs[0].Name, after.Jobs[0].Name);
        Assert.NotEqual(before.Revision, after.Revision);
        Assert.Equal(before.Revision, Compile(Read(Header + Home)).Revision);
    }

    [Fact]
    public void A_cluster_that_never_stored_policies_sends_no_list_but_one_that_deleted_them_does()
    {
        Assert.Null(FleetJobCompiler.Compile(null, []));
        Assert.Empty(FleetJobCompiler.Compile(new([]), [])!.Jobs);
    }

    [Fact]
    public void An_unregistered_vault_does_not_stop_the_backups() =>
        Assert.Empty(Assert.Single(Compile(Read(Header + Home + "vaults: [gone]")).Jobs).Copies!);

    [Fact]
    public void A_policy_without_fleet_items_is_stored_without_the_key() =>
        Assert.DoesNotContain(
            "fleet",
            JsonSerializer.Serialize(PolicySamples.Gold with { Fleet = [] }, PolicyJson.Default.Policy),
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("{ paths: [/a] }", "needs 'machines' or 'label'")]
    [InlineData("{ machines: 'a, b', paths: [/a] }", "one name or pattern")]
    [InlineData("{ label: a }", "exactly one")]
    [InlineData("{ label: a, paths: [/a], image: /b }", "exactly one")]
    [InlineData("{ label: a, paths: [--help] }", "absolute path")]
    [InlineData("{ label: a, paths: ['C:'] }", "absolute path")]
    [InlineData("{ label: a, paths: [/home/*] }", "cannot be a pattern")]
    [InlineData("{ label: a, paths: [\"C:\\new\"] }", "single quotes")]
    [InlineData("{ label: a, command: \"a\\nb\", file: f }", "one line")]
    [InlineData("{ label: a, command: dump }", "must name the command's output")]
    [InlineData("{ label: a, image: /b, exclude: [c] }", "applies only to paths")]
    [InlineData("{ label: a, paths: [/a], engine: mariadb }", "applies only to a database")]
    [InlineData("{ label: a, database: shop }", "data directory")]
    [InlineData("{ label: a, paths: [/a], node: b }", "node")]
    [InlineData("{ label: a, paths: [/a] }, { label: b, paths: [/b] }", "second item named files")]
    public void A_wrong_item_is_refused(string items, string message) =>
        Assert.Contains(message, ProblemOf(Header + $"fleet: [{items}]"), StringComparison.Ordinal);

    [Theory]
    [InlineData("schedule: { when: every 6h, command-timeout: 2d }", "from 1s to 24h")]
    [InlineData("schedule: every 6h\nuser: root", "user")]
    [InlineData("schedule: every 6h\nconsistency: crash", "consistency")]
    [InlineData("schedule: every 6h\nrto: 1h", "rto")]
    [InlineData("schedule: every 6h\nretention: { keep: { tag: a } }", "retention.keep.tag")]
    [InlineData("schedule: every 6h\nverification: { check: never }", "verification.check")]
    [InlineData("schedule: every 6h\nitems: [{ directory: /a }]", "vaults")]
    [InlineData("schedule: { when: every 6h, full-every: 7d }", "does not apply to fleet items")]
    [InlineData("schedule: { when: every 6h, required: [a] }", "schedule.required")]
    [InlineData("schedule: { when: every 6h, pre-command: \"a\\nb\" }", "must be one line")]
    [InlineData("schedule: { when: every 6h, bandwidth: fast }", "schedule.bandwidth")]
    [InlineData("schedule: every 6h\nretention: { keep: { last: 1 }, when: never }", "retention.when")]
    [InlineData("schedule: sometimes", "schedule.when")]
    public void A_key_that_cannot_apply_is_refused(string keys, string message) =>
        Assert.Contains(message, ProblemOf($"kind: Policy\nname: office\n{Home}{keys}"), StringComparison.Ordinal);

    [Fact]
    public void A_preview_lists_the_matches_and_warns_of_what_protects_nothing()
    {
        var labelled = Machine("pc") with { Settings = new(["windows"]) };
        var revoked = Machine("web-2") with { State = FleetMachineState.Revoked };

        var preview = FleetPolicyReport.Annotate(
            new PolicyPreview([], [], "", []),
            Read(AllKinds),
            View(labelled, Machine("web-1"), revoked)
        );

        Assert.Equal(["pc", "", "web-1", "", ""], preview.Fleet!.Select(match => string.Join(',', match.Machines!)));
        Assert.Contains(new("fleet[2]", "needs Holdfast on the machine, and fails on web-1."), preview.Warnings);
        Assert.Equal(4, preview.Warnings.Length);
    }

    [Fact]
    public void A_policy_is_active_only_while_its_fleet_works()
    {
        var policy = Read(Header + Home);
        FleetView[] views =
        [
            View(Machine("a", Job)),
            View(Machine("a", Job with { LastRun = Run(FleetRunState.Failed) })),
            View() with
            {
                JobsError = "refused",
            },
            View(Machine("a", Job with { Obstacle = "It needs Holdfast." })),
            FleetView.None,
            FleetView.Unknown("down"),
        ];

        Assert.Equal(
            [
                PolicyStatus.Active,
                PolicyStatus.Failed,
                PolicyStatus.Blocked,
                PolicyStatus.Blocked,
                PolicyStatus.Blocked,
                PolicyStatus.Unreachable,
            ],
            views.Select(view =>
                FleetPolicyReport.Annotate(new PolicyStatusInfo("office", PolicyStatus.Active), policy, view).Status
            )
        );
    }

    private static FleetJobList Compile(Policy policy) => FleetJobCompiler.Compile(new([policy]), [PolicySamples.Far])!;

    private static string ProblemOf(string yaml) => Assert.Single(PolicyText.Read(yaml, "p.yaml").Problems).ToString();
}
