using Holdfast.Cluster.Replication;
using Holdfast.Configuration;
using Holdfast.Contracts.Databases;
using Holdfast.Contracts.Policies;
using Holdfast.DisasterRecovery.Rebuilds;
using Holdfast.Store.Registry;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Tests;

public sealed partial class RebuildTests
{
    private const string Uploads =
        $"{Declaration}\n---\n{Job}\nname: uploads\nrun: backup\npaths: [/srv/files/up]\nplacement: {{ with: files }}";

    [Theory]
    [InlineData(-1, "*.tmp", true)]
    [InlineData(-3, "*.tmp", false)]
    [InlineData(-3, "/srv/files/up/*", true)]
    [InlineData(-3, "up", true)]
    public void A_directory_is_laid_over_a_disk_that_is_older_or_lacks_it(int hours, string excluded, bool isLaidOver)
    {
        var disk = SnapshotOf('d', -2) with
        {
            Excludes = [excluded],
            Facts = new() { Volumes = ["files/disk"] },
        };
        Snapshot[] snapshots = [disk, SnapshotOf('f', hours) with { Hostname = "uploads", Paths = ["/srv/files/up"] }];
        var items = new ItemSelector(ReleasedBackup(Uploads), Former, Mapping, new(Noon), snapshots).Select([], []);

        var plan = RebuildPlanner.Plan(Facts(Blank, Mapping) with { Items = items, Snapshots = snapshots });

        var jobs = RebuildOrder.Of(plan).Items.SelectMany(order => order.Jobs);
        Assert.Equal(isLaidOver, jobs.Any(job => job.Yaml.Contains("delete:") && job.Yaml.Contains("overwrite:")));
        Assert.Equal(!isLaidOver, plan.Remaining!.Any(line => line.Contains("Not restored: /srv/files/up")));
    }

    [Fact]
    public void A_role_with_only_a_dump_stays_stopped_and_its_backup_paused()
    {
        var facts = WithDirectories(Mapping with { Owners = Map("web", "x") }, ("/var/www", "with: web"));
        var dumps = facts with { Items = [.. facts.Items.Select(item => item with { IsDump = true })] };

        var (plain, order) = (RebuildOrder.Of(RebuildPlanner.Plan(facts)), RebuildOrder.Of(RebuildPlanner.Plan(dumps)));

        Assert.Equal((true, true), (plain.StartNext.Contains("web"), plain.Backups.Contains("job0")));
        Assert.Equal((false, false), (order.StartNext.Contains("web"), order.Backups.Contains("job0")));
        Assert.Contains(order.Remaining, line =>
            line.StartsWith("Load the dump in /var/www", StringComparison.Ordinal)
        );
    }

    [Fact]
    public void No_backup_resumes_into_a_lost_vault()
    {
        var facts = Facts(Blank, Mapping with { FormerVault = "/copy" }) with { LostVaults = ["/vault"] };

        var order = RebuildOrder.Of(RebuildPlanner.Plan(facts));

        Assert.Empty(order.Backups);
        Assert.Contains(order.Remaining, line => line.Contains("--replaces-vault /vault"));
        var unused = RebuildPlanner.Plan(facts with { LostVaults = ["/other"] });
        Assert.DoesNotContain(unused.Remaining!, line => line.Contains("was not found"));
    }

    [Fact]
    public void A_repeated_rebuild_names_the_role_that_it_deletes() =>
        Assert.Contains(
            RebuildPlanner.Plan(Facts(Blank, Mapping) with { PresentRoles = ["orders", "web"] }).Overwrites,
            line => line.StartsWith("Role orders of the earlier rebuild", StringComparison.Ordinal)
        );

    [Theory]
    [InlineData("42", 5, "0/3000100", false)]
    [InlineData("43", 5, "0/3000100", true)]
    [InlineData("42", 4, "0/3000100", true)]
    [InlineData("42", 5, "0/2FFFFF8", true)]
    public void A_database_that_is_not_at_its_planned_point_is_noticed(
        string id,
        int timeline,
        string lsn,
        bool differs
    )
    {
        var first = new DatabasePromotion(Noon, PromotionKind.Initial, null, "x", timeline, lsn, 0, false);

        Assert.Equal(differs, new ExpectedPrimary("42", 4, "0/3000000").FindDifference(id, first) is not null);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_policy_goes_on_updating_a_job_that_only_the_rebuild_has_changed(bool wasIntact)
    {
        var prune = Backup.ToView().Roles[new("prune")].Value;
        var marked = JobDigest.Add(wasIntact ? prune : prune with { PossibleOwners = [new("c")] });
        var stored = RegistryJson.Encode(marked with { PossibleOwners = [] }, RegistryJson.Default.RoleSpec);
        var backup = Backup with { Records = Backup.Records.SetItem(RegistryKeys.Role(prune.Name), stored) };

        var mapped = new ConfigurationMapper(Mapping).Map(backup, null).ToView().Roles[prune.Name].Value;

        Assert.Equal(("/copy", wasIntact), (mapped.Resources[0].Text("vault"), JobDigest.IsIntact(mapped)));
    }

    [Fact]
    public void A_copy_that_replaces_its_source_leaves_no_second_copy()
    {
        const string Copy =
            "kind: Job\nname: copy\nrun: copy\nschedule: on-demand\nvault: /copy\npassword-file: /key\n"
            + "from-vault: /vault\nfrom-password-file: /password";
        var facts = Facts(Blank, Mapping);
        var copy = new RoleMapper(Mapping).Map(ReleasedBackup(Copy).ToView().Roles[new("copy")].Value);

        var plan = RebuildPlanner.Plan(facts with { Roles = [.. facts.Roles, copy] });

        Assert.Contains(plan.Remaining!, line => line.Contains("no second copy"));
        Assert.DoesNotContain(RebuildPlanner.Plan(facts).Remaining!, line => line.Contains("no second copy"));
    }

    [Fact]
    public void A_rebuild_records_its_point_before_anything_is_backed_up()
    {
        var order = RebuildOrder.Of(RebuildPlanner.Plan(Facts(Blank, Mapping) with { Point = Noon }));
        var rehearsal = RebuildOrder.Of(RebuildPlanner.Plan(Facts(Blank, Mapping with { IsRehearsal = true })));

        Assert.Equal(("volume:files/disk", Noon), (Assert.Single(order.Fork!.Items), order.Fork.Point));
        Assert.Equal(
            ["configuration", "fork", "vault", "start-data", "start-roles", "backups", "protect", "report"],
            new RebuildSteps(order).All().Select(step => step.Id).Where(id => !id.Contains('/'))
        );
        Assert.Equal((null, 0), (rehearsal.Fork, rehearsal.FirstBackups!.Count));
    }

    [Theory]
    [InlineData("/data", true, false, false)]
    [InlineData("/data", false, false, true)]
    [InlineData("/data", true, true, true)]
    [InlineData("/copy", true, false, true)]
    public void Data_is_moved_aside_only_on_request(string path, bool overwrite, bool rehearse, bool isBlocked) =>
        Assert.Equal(
            isBlocked,
            HostSurvey.BlockerOf(
                new(RebuildItemKind.Database, path, "orders"),
                Mapping with
                {
                    IsRehearsal = rehearse,
                },
                overwrite
            )
                is not null
        );
}
