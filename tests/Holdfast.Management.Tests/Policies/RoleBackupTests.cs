using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Policies;
using Holdfast.Model.Items;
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
    public void The_released_jobs_of_single_disks_run_until_their_deletion_is_confirmed()
    {
        RoleSpec[] released = [.. Roles(Compile(All, Data)), .. Roles(Compile(All, Wal))];
        var compiled = Compile(All, Data, Wal);

        var changes = JobReconciliation.Of(compiled, released, canUpdate: true);

        Assert.Equal(compiled.Jobs.Select(job => job.Name), changes.Missing.Select(job => job.Name));
        Assert.Equal(released.Select(role => role.Name.Value).Order(), changes.Unconfirmed.Order());
        Assert.Same(
            ItemHistories.Empty,
            JobReconciliation.ContinueRoles(ItemHistories.Empty, compiled, released, false)
        );
    }

    [Fact]
    public void A_role_that_gains_a_disk_keeps_its_jobs_which_then_cover_that_disk()
    {
        RoleSpec[] jobs = [.. Roles(Compile(All, Data)).Select(JobDigest.Add)];

        var histories = JobReconciliation.ContinueRoles(ItemHistories.Empty, Compile(All, Data, Wal), jobs, true);
        var grown = Compile(histories, All, Data, Wal);
        var changes = JobReconciliation.Of(grown, jobs, canUpdate: true);

        Assert.Equal(("gold-db-data-2511575b", 2), Backups(grown).Select(job => (job.Host, job.Paths.Count)).Single());
        Assert.Equal(jobs.Select(job => job.Name), changes.Updates.Select(job => job.Name));
        Assert.Empty(changes.Unconfirmed);
        Assert.DoesNotContain(changes.Missing, job => job.Thing is not null);
    }

    [Fact]
    public void A_disk_that_is_added_beside_an_edited_job_gets_a_job_at_once()
    {
        var (edited, grown) = (Roles(Compile(All, Data)), Compile(All, Data, Wal));

        Assert.Same(ItemHistories.Empty, JobReconciliation.ContinueRoles(ItemHistories.Empty, grown, edited, true));
        Assert.Contains(
            "/mnt/wal",
            Assert.Single(PolicySamples.Missing(grown, edited), job => job.Purpose == "backup").Declaration,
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

    private static CompiledPolicy Compile(string items, params InventoryThing[] disks) =>
        Compile(ItemHistories.Empty, items, disks);

    private static CompiledPolicy Compile(ItemHistories histories, string items, params InventoryThing[] disks)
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
            PolicySamples.Schema,
            histories: histories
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
