using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Policies;
using static Holdfast.Configuration.ResourceProperties;

namespace Holdfast.Management.Tests.Policies;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class RoleBackupTests
{
    private const string All = "{ shared-volume: '*' }";
    private static readonly InventoryThing Data = Disk("db/data", "/mnt/data");
    private static readonly InventoryThing Wal = Disk("db/wal", "/mnt/wal");

    [Fact]
    public void The_disks_of_a_role_share_one_job_and_stay_separate_items()
    {
        var compiled = Compile(All, Data, Wal, Disk("files/disk", "/srv/files"));

        Assert.Equal(
            ["/mnt/data /mnt/wal", "/srv/files"],
            Backups(compiled).Select(job => string.Join(' ', job.Paths))
        );
        Assert.Equal(
            ["shared-volume:db/data", "shared-volume:db/wal", "shared-volume:files/disk"],
            compiled.Things.Select(thing => thing.Key)
        );
        foreach (var thing in compiled.Things)
        {
            var jobs = compiled.Jobs.Where(job => job.Thing == thing.JobKey).ToList();
            Assert.Equal(["backup", "proof", "prune"], jobs.Select(job => job.Purpose));
            Assert.All(jobs[1..], job => Assert.Equal(jobs[0].Name, job.Role.Resources.Single().Text("host")));
        }
    }

    [Fact]
    public void A_role_with_one_disk_keeps_its_released_job_name() =>
        Assert.Equal("gold-db-data-2511575b", Assert.Single(Backups(Compile(All, Data))).Host);

    [Fact]
    public void A_disk_that_no_item_matches_is_reported_and_not_added()
    {
        var compiled = Compile("{ shared-volume: db/data }", Data, Wal);

        Assert.Equal(["/mnt/data"], Assert.Single(Backups(compiled)).Paths);
        Assert.Contains(compiled.Warnings, warning => Says(warning, "leave out db/wal"));
    }

    [Fact]
    public void The_patterns_of_one_disk_exclude_nothing_on_another()
    {
        const string Items =
            "{ shared-volume: db/data, exclude: ['*.log', '!keep.log', /mnt/data/tmp] }, { shared-volume: db/wal }";

        Assert.Equal(
            ["/mnt/data/**/*.log", "!/mnt/data/**/keep.log", "/mnt/data/tmp"],
            Assert.Single(Backups(Compile(Items, Data, Wal))).Exclude
        );
    }

    [Theory]
    [InlineData("'/mnt/*/log'", "/mnt/wal")]
    [InlineData("'*.log'", "/mnt/data/wal")]
    public void Patterns_that_cannot_be_confined_to_their_disk_keep_the_jobs_apart(string pattern, string wal)
    {
        var items = $"{{ shared-volume: db/data, exclude: [{pattern}] }}, {{ shared-volume: db/wal }}";

        var compiled = Compile(items, Data, Disk("db/wal", wal));

        Assert.Equal(2, Backups(compiled).Count);
        Assert.Contains(compiled.Warnings, warning => Says(warning, "cannot be combined"));
    }

    [Fact]
    public void The_jobs_of_single_disks_run_until_the_policy_is_applied_which_names_their_snapshots()
    {
        RoleSpec[] released = [.. Roles(Compile(All, Data)), .. Roles(Compile(All, Wal))];
        string[] old = [Backups(Compile(All, Data))[0].Host, Backups(Compile(All, Wal))[0].Host];
        var compiled = Compile(All, Data, Wal);

        var preview = PolicyPlan.Preview(compiled, released);
        var replaced = ReplacedJobs.Of(compiled, released).Select(job => job.Job).ToList();

        Assert.Equal(
            compiled.Jobs.Select(job => job.Name),
            PolicyPlan.ByItself(compiled, released).Select(job => job.Name)
        );
        Assert.Equal(released.Length, preview.Jobs.Count(job => job.Action == "retire"));
        Assert.All(old, job => Assert.Contains(preview.Warnings, warning => Says(warning, $"--host {job}'")));
        Assert.Equal(old, replaced);
        Assert.EndsWith(
            $"Apply the policy again to delete {old[0]}, {old[1]}.",
            PolicyStatusRules.WithReplaced(new("gold", PolicyStatus.Active), replaced).Reason,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void A_disk_that_is_added_to_a_role_is_protected_without_applying_the_policy()
    {
        var grown = Compile(All, Data, Disk("db/index", "/mnt/index"), Wal);

        var created = PolicyPlan.ByItself(grown, Roles(Compile(All, Data, Wal)));

        Assert.Contains(
            "/mnt/index",
            Assert.Single(created, job => job.Purpose == "backup").Declaration,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void The_job_of_a_role_stays_while_the_file_system_of_one_disk_is_unknown()
    {
        const string Items = "{ shared-volume: '*', file-systems: [xfs] }";

        var preview = PolicyPlan.Preview(
            Compile(Items, Data, Wal with { FileSystem = null }),
            Roles(Compile(Items, Data, Wal))
        );

        Assert.DoesNotContain(preview.Jobs, job => job.Action == "retire");
    }

    private static InventoryThing Disk(string name, string mount) =>
        new(ThingKind.SharedVolume, name, null, name.Split('/')[0], [mount], "xfs");

    private static CompiledPolicy Compile(string items, params InventoryThing[] disks)
    {
        var yaml = $$"""
            kind: Policy
            name: gold
            user: root
            items: [{{items}}]
            vaults: [office]
            schedule: every 1h
            retention: { keep: { daily: 7 } }
            verification: { verify: "0 5 * * 6", scratch: /srv/scratch }
            """;
        var compiled = PolicyCompiler.Compile(
            Assert.Single(PolicyText.Read(yaml, "p.yaml").Policies),
            [PolicySamples.Office],
            PolicySamples.Inventory with
            {
                Things = [.. disks],
            },
            PolicySamples.Schema
        );
        Assert.Empty(compiled.Problems);
        return compiled;
    }

    private static RoleSpec[] Roles(CompiledPolicy compiled) =>
        [.. compiled.Jobs.Where(job => job.Thing is not null).Select(job => job.Role)];

    private static List<BackupJob> Backups(CompiledPolicy compiled) =>
        [.. compiled.Jobs.Select(job => JobKinds.OptionsOf(job.Name, job.Role.Resources.Single())).OfType<BackupJob>()];

    // Only warnings about items are also printed by apply.
    private static bool Says(PolicyProblem warning, string text) =>
        warning.Field == "things" && warning.Message.Contains(text, StringComparison.Ordinal);
}
