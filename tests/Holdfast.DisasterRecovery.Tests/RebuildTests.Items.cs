using System.Text.Json;
using Holdfast.Agent.Declarations;
using Holdfast.Configuration;
using Holdfast.Contracts.Policies;
using Holdfast.DisasterRecovery.Rebuilds;
using Holdfast.Model.Items;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Tests;

public sealed partial class RebuildTests
{
    [Theory]
    [InlineData("/srv/data", "required: [a]", "x")]
    [InlineData("/srv/data", "required: [b]", "x")]
    [InlineData("/srv/data", "with: web", "x")]
    [InlineData("/mnt/nfs", "required: [a, b]", null)]
    [InlineData("/etc/nginx", "required: [a]", null)]
    [InlineData("/var", "required: [a]", null)]
    public void Only_a_lost_nodes_own_data_directories_are_restored(string path, string placement, string? node) =>
        Assert.Equal(node, WithDirectories(Mapping, (path, placement)).Items.SingleOrDefault()?.Node);

    [Fact]
    public void A_role_never_starts_on_another_nodes_directory_of_the_same_path()
    {
        var own = WithDirectories(Mapping, ("/srv/fleet", "required: [c]"));
        var other = WithDirectories(Mapping, ("/srv/fleet", "required: [c]"), ("/srv/fleet", "required: [a]"));

        Assert.False(new StartRules(own).Stopped.ContainsKey(new("fleet")));
        Assert.True(new StartRules(other).Stopped.ContainsKey(new("fleet")));
        Assert.Equal("job1", Assert.Single(new StartRules(other).Backups).Name.Value);
    }

    [Theory]
    [InlineData("web", false)]
    [InlineData("files", true)]
    public void A_role_starts_only_if_it_is_restricted_to_the_node_with_its_data(string restricted, bool isStopped)
    {
        var mapping = Mapping with { Members = ["x", "y"], Owners = Map(restricted, "x") };
        var rules = new StartRules(WithDirectories(mapping, ("/var/www", "with: web")));

        Assert.Equal(isStopped, rules.Stopped.ContainsKey(new("web")));
    }

    [Fact]
    public void A_fleet_from_a_snapshot_has_its_retention_paused_and_no_job_overwrites()
    {
        var plan = RebuildPlanner.Plan(WithDirectories(Mapping, ("/srv/fleet", "required: [c]")));
        var jobs = Assert.Single(RebuildOrder.Of(plan).Items).Jobs;

        Assert.All(jobs, job => DeclarationReader.Read(job.Yaml, "job", null).ThrowIfInvalid());
        Assert.DoesNotContain("overwrite", jobs[0].Yaml);
        Assert.Contains("--pause-only", jobs[^1].Yaml);
    }

    [Fact]
    public void A_roles_services_are_offline_while_an_item_is_restored_to_its_disk()
    {
        var facts = WithDirectories(Mapping, ("/srv/files/www", "with: files"));
        var role = Mapped("files") with { Resources = [.. Mapped("files").Resources, .. Mapped("web").Resources] };

        Assert.Equal(["app"], Assert.Single(ItemOrder.For(facts with { Roles = [role] })).Offline);
    }

    [Theory]
    [InlineData(1 << 20, 0)]
    [InlineData(1 << 30, 1)]
    public void A_disk_without_a_snapshot_is_created_for_the_data_that_fits_on_it(long bytes, int blockers)
    {
        var facts = Facts(Blank, Mapping);
        var disk = facts.Disks[0].First with
        {
            Snapshot = null,
            Content = null,
            Recorded = Blank with { Content = "ext4" },
        };
        RebuildItem item = new(RebuildItemKind.Files, "/srv/files/part", "job")
        {
            Volume = disk.Volume,
            Content = new(IsImage: false, "/srv/files/part", bytes),
        };

        var role = DiskSurvey.AllowEmpty(new([disk], "/copy"), [item], facts.Manifest);

        Assert.Equal(blockers, RebuildPlanner.Plan(facts with { Disks = [role], Items = [item] }).Blockers.Count);
    }

    [Fact]
    public void A_policy_finds_its_job_for_a_renamed_node_already_there_and_paused()
    {
        var backup = ReleasedBackup(
            $$"""
            {{Job}}
            name: {{NameFor("a")}}-prune
            run: prune
            keep: { within: 30d }
            host: {{NameFor("a")}}
            policy: gold
            thing: machine:a@a
            """
        );
        var policies = new PoliciesRecord([
            new()
            {
                Name = "gold",
                Vaults = ["office"],
                Things = [],
                Schedule = new() { When = "on-demand" },
            },
        ]);
        var json = JsonSerializer.SerializeToUtf8Bytes(policies, PolicyJson.Default.PoliciesRecord);
        backup = backup with { Records = backup.Records.Add("management/policies", json) };

        var mapped = new ConfigurationMapper(Mapping).Map(backup, null);
        var view = ViewOf(Restore(mapped, Empty));

        var job = Assert.Single(view.Roles.Values).Value;
        Assert.Equal(($"{NameFor("a")}-prune", NameFor("a")), (job.Name.Value, job.Resources[0].Text("host")));
        Assert.Equal("machine:x@x", job.Resources[0].Text("thing"));
        var histories = JsonSerializer.Deserialize(
            mapped.Records[$"management/{StoredItemHistories.Document}"].Span,
            StoredItemHistories.Default.ItemHistories
        )!;
        Assert.Equal(new("machine:a@a", "a"), histories.StemOf("gold", new("machine:x@x", "x")));
        Assert.NotNull(view.Ledgers[job.Name].Value.Hold);

        static string NameFor(string node) => PolicyNames.Of("gold", $"machine:{node}@{node}", "office", node, null);
    }

    [Theory]
    [InlineData(ThingKind.Cluster, "cluster:old", "cluster:new", "run: manifest", null)]
    [InlineData(ThingKind.Image, "image:/dev/sdb@a", "image:/dev/sdc@x", "run: image\npath: /dev/sdb", "/dev/sdc")]
    public void A_policy_and_its_job_follow_a_renamed_cluster_or_device(
        ThingKind kind,
        string former,
        string next,
        string keys,
        string? path
    )
    {
        var (from, to) = (ItemId.Parse(former)!, ItemId.Parse(next)!);
        var backup = ReleasedBackup($"{Job}\nname: gold-job\n{keys}\npolicy: gold\nthing: {former}");
        var policy = new Policy
        {
            Name = "gold",
            Vaults = ["office"],
            Things = [new() { Kind = kind, Name = from.Name }],
            Schedule = new() { When = "on-demand" },
        };
        var json = JsonSerializer.SerializeToUtf8Bytes(new([policy]), PolicyJson.Default.PoliciesRecord);
        var devices = new Dictionary<string, string> { ["/dev/sdb"] = "/dev/sdc" };

        var mapped = new ConfigurationMapper(Mapping with { ClusterName = "new", DevicePaths = devices }).Map(
            backup with
            {
                Records = backup.Records.Add("management/policies", json),
            },
            null
        );

        var job = Assert.Single(mapped.ToView().Roles.Values).Value.Resources[0];
        Assert.Equal((next, path), (job.Text("thing"), job.Text("path")));
        Assert.Equal(to.Name, ConfigurationMapper.PoliciesIn(mapped)[0].Things[0].Name);
        var histories = JsonSerializer.Deserialize(
            mapped.Records[$"management/{StoredItemHistories.Document}"].Span,
            StoredItemHistories.Default.ItemHistories
        )!;
        Assert.Equal(new(former, from.Name), histories.StemOf("gold", new(next, to.Name)));
    }

    [Theory]
    [InlineData("a", false)]
    [InlineData("*", false)]
    [InlineData("c", true)]
    public void The_result_names_a_policy_whose_node_has_no_replacement(string node, bool isNamed)
    {
        var policy = new Policy
        {
            Name = "gold",
            Vaults = ["office"],
            Things = [new() { Kind = ThingKind.Machine, Name = node }],
            Schedule = new() { When = "on-demand" },
        };

        var order = RebuildOrder.Of(RebuildPlanner.Plan(WithDirectories(Mapping) with { Policies = [policy] }));

        Assert.Equal(isNamed, order.Remaining.Any(line => line.Contains("Policy gold names node")));
    }

    [Theory]
    [InlineData("with: web", false)]
    [InlineData("required: [a]", true)]
    public void The_plan_names_a_service_that_starts_without_restored_data(string placement, bool isNamed)
    {
        var web = Mapped("web") with { Resources = [Mapped("web").Resources[0] with { Type = "service" }] };

        var plan = RebuildPlanner.Plan(WithDirectories(Mapping, ("/srv/data", placement)) with { Roles = [web] });

        Assert.Equal(isNamed, plan.Warnings.Any(line => line.Contains("Role web has no backup")));
    }

    private static RebuildFacts WithDirectories(RebuildMapping mapping, params (string Path, string Placement)[] jobs)
    {
        var documents = jobs.Select(
            (job, index) =>
                $"\n---\n{Job}\nname: job{index}\nrun: backup\npaths: [{job.Path}]\nplacement: {{ {job.Placement} }}"
        );
        var backup = ReleasedBackup(Declaration + string.Concat(documents));
        List<Snapshot> snapshots =
        [
            .. jobs.Select((job, index) => SnapshotOf('f', -1) with { Hostname = $"job{index}", Paths = [job.Path] }),
        ];
        var roles = new ConfigurationMapper(mapping).Map(backup, null).ToView().Roles.Values.Select(role => role.Value);
        return new(SnapshotOf('e', -1), Former, backup.ToView(), mapping, [.. roles], "new")
        {
            Items = new ItemSelector(backup, Former, mapping, new(Noon), snapshots).Select([], []),
        };
    }
}
