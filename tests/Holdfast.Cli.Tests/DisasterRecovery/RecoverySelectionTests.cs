using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Holdfast.Cluster.Settings;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery;
using Holdfast.DisasterRecovery.Manifests;
using Holdfast.DisasterRecovery.Tests;
using Holdfast.Model.Points;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Databases;
using Holdfast.Store.Registry;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Chunking;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Databases;

namespace Holdfast.Cli.Tests.DisasterRecovery;

/// <summary>Which manifest and which backup the commands take from a real vault.</summary>
[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class RecoverySelectionTests : IAsyncLifetime
{
    private static readonly DateTimeOffset Monday = new(2024, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly DateTimeOffset Future = Monday.AddYears(200);

    private ScratchVault _scratch = null!;
    private VaultRepository _vault = null!;

    public async Task InitializeAsync()
    {
        _scratch = await ScratchVault.MakeAsync();
        using var password = new VaultPassword("secret");
        _vault = await VaultRepository.OpenAsync(new DirectoryBackend(_scratch.Vault), password, default);
        await _vault.LoadIndexAsync(default);
    }

    public async Task DisposeAsync()
    {
        await _vault.DisposeAsync();
        _scratch.Dispose();
    }

    [Fact]
    public async Task The_runbook_skips_manifests_in_the_trash_in_the_future_and_after_as_of()
    {
        await StoreAsync(Layout("c1", "first"), Monday);
        await StoreAsync(Layout("c1", "second"), Monday.AddDays(1));
        await StoreAsync(Layout("c1", "trashed"), Monday.AddDays(2), ReservedTags.DeleteAfter(Future));
        await StoreAsync(Layout("c1", "future"), Future);

        var newest = await _scratch.RunAsync("recover", "runbook");
        var earlier = await _scratch.RunAsync("recover", "runbook", "--as-of", "2024-01-01T12:00:00Z");
        var none = await _scratch.RunAsync("recover", "runbook", "--as-of", "2023-01-01T12:00:00Z");

        Assert.Contains("second/disk", newest.Out);
        Assert.Contains("it is in the trash", newest.Error);
        Assert.Contains("dated in the future", newest.Error);
        Assert.Contains("first/disk", earlier.Out);
        Assert.Contains("[manifest.not-found]", none.Error);
    }

    [Fact]
    public async Task A_skipped_manifest_never_leads_to_another_cluster()
    {
        await StoreAsync(Layout("production", "db"), Future);
        await StoreAsync(Layout("staging", "db"), Monday);

        Assert.Contains("[manifest.ambiguous]", (await _scratch.RunAsync("recover", "runbook")).Error);
    }

    [Fact]
    public async Task A_restored_cluster_replaces_its_predecessor_unless_that_still_runs()
    {
        var restored = Layout("new", "db") with { Predecessors = [new("old", Monday.AddDays(1))] };
        var old = await StoreAsync(Layout("old", "db"), Monday);
        using (var context = Context())
            Assert.Equal("old", (await context.FindRecordedLayoutAsync(restored, default))?.Id);
        var data = await SnapshotFiles.SaveAsync(
            _vault,
            old with
            {
                Paths = ["/srv/db"],
                Facts = new() { Cluster = "old", Volumes = ["db/disk"] },
            },
            default
        );
        await StoreAsync(restored, Monday.AddDays(2));

        var runbook = (await _scratch.RunAsync("recover", "runbook", "--cluster", "office")).Out;

        Assert.Contains("--cluster new", runbook);
        Assert.Contains("## The site is lost\n\n**This needs machine backups", runbook);
        Assert.Contains($"Newest snapshot: {data.ShortId}", runbook);
        await StoreAsync(Layout("old", "db"), Monday.AddDays(3));
        Assert.Contains("[manifest.ambiguous]", (await _scratch.RunAsync("recover", "runbook")).Error);
    }

    [Fact]
    public async Task A_running_cluster_is_reached_by_its_newest_manifest_and_a_restored_one_by_the_planned_one()
    {
        var first = await StoreAsync(Layout("c1", "first"), Monday);
        await StoreAsync(Layout("c1", "second"), Monday.AddDays(1));
        using var context = Context();
        context.AsOf = Monday;

        Assert.Equal("second", (await context.RequireManifestAsync(default)).Layout.Volumes[0].Role);
        context.UseManifest("c1", first.LastingId);
        Assert.Equal("first", (await context.RequireManifestAsync(default)).Layout.Volumes[0].Role);
    }

    [Fact]
    public void A_restore_records_all_predecessors_but_not_in_an_older_record_format()
    {
        var created = new ClusterSettings
        {
            Id = "c",
            Name = "office",
            Profile = "wan",
            Generation = 1,
            Format = 3,
        };
        var former = created with { Id = "b", Predecessors = [new("a", Monday)] };

        var stored = RegistryJson.Encode(created.Succeeding(former, Future), RegistryJson.Default.ClusterSettings);

        Assert.Equal(
            [new("b", Future), new("a", Monday)],
            RegistryJson.Decode(stored, RegistryJson.Default.ClusterSettings).Predecessors!
        );
        Assert.Null((created with { Format = 2 }).Succeeding(former, Future).Predecessors);
    }

    [Fact]
    public async Task Every_scenario_accepts_as_of_and_refuses_a_bad_time()
    {
        using var context = Context();
        foreach (var scenario in DisasterScenarios.All)
        {
            var error = await Assert.ThrowsAsync<HoldfastException>(() =>
                scenario.PlanAsync(context, new Dictionary<string, string> { ["as-of"] = "soon" }, default)
            );

            Assert.Contains(scenario.Info.Options, option => option.Name == "as-of");
            Assert.StartsWith("as-of: 'soon'", error.Message);
        }
    }

    [Fact]
    [Tier(Tier.Integration)]
    public async Task A_node_plan_takes_the_backup_of_its_cluster_and_says_what_changes()
    {
        using var stoppedNode = new Socket(SocketType.Stream, ProtocolType.Tcp);
        stoppedNode.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var port = ((IPEndPoint)stoppedNode.LocalEndPoint!).Port;
        var first = await BackUpMachineAsync(port, "c1", Monday, SnapshotConsistency.Crash);
        var second = await BackUpMachineAsync(port, "c1", Monday.AddDays(1), SnapshotConsistency.Live);
        await BackUpMachineAsync(port, "c2", Monday.AddDays(2), SnapshotConsistency.Crash);
        var future = await BackUpMachineAsync(port, "c1", Future, SnapshotConsistency.Crash);

        var newest = await PlanNodeAsync();
        var earlier = await PlanNodeAsync("--as-of", "2024-01-01T12:00:00Z");
        var named = await PlanNodeAsync("--snapshot", future);

        Assert.Equal((second, "live"), (newest.Snapshots[0].Id, newest.Snapshots[0].Consistency));
        foreach (
            var text in (string[])["in the future", "another cluster (ID c2)", "consistency live", "Encryption is lost"]
        )
            Assert.Contains(newest.Warnings, warning => warning.Contains(text, StringComparison.Ordinal));
        Assert.Equal((first, "crash"), (earlier.Snapshots[0].Id, earlier.Snapshots[0].Consistency));
        Assert.Equal(future, named.Snapshots[0].Id);
        Assert.Contains("named, although it is dated in the future", named.Warnings[0]);
    }

    [Fact]
    public void A_database_base_from_the_future_is_used_only_when_it_is_named()
    {
        DatabaseSnapshot[] chain = [Base("aa", Monday), Base("bb", Future)];
        List<string> warnings = [];

        Assert.Equal([chain[0]], Filter(chain, new("db")));
        Assert.Contains("dated in the future", Assert.Single(warnings));
        Assert.Equal(chain, Filter(chain, new("db", Base: "b")));
        Assert.Equal("database.no-base", Assert.Throws<HoldfastException>(() => Filter([chain[1]], new("db"))).Code);

        IReadOnlyList<DatabaseSnapshot> Filter(DatabaseSnapshot[] all, DatabaseWanted wanted) =>
            DatabaseBaseFilter.Apply(all, wanted, new(Monday), warnings.Add);
    }

    [Fact]
    public void The_latest_state_of_a_rewound_MariaDB_is_refused_until_its_next_base_backup()
    {
        var fork = new Fork(ForkHistory.KeyOfHost("db"), Monday.AddHours(1), Monday.AddHours(3));
        var cluster = new LocalCluster(new(Future) { Forks = new([fork]) }, "", [""], []);
        DatabaseSnapshot[] chain = [Base("aa", Monday), Base("bb", Monday.AddHours(2))];

        var refusal = Assert.Throws<HoldfastException>(() => DatabaseBaseFilter.RequireCurrent(chain, cluster));

        Assert.Equal("restore.latest-abandoned", refusal.Code);
        DatabaseBaseFilter.RequireCurrent([chain[0]], cluster);
        DatabaseBaseFilter.RequireCurrent([.. chain, Base("cc", Monday.AddHours(4))], cluster);
    }

    private static DatabaseSnapshot Base(string id, DateTimeOffset time) =>
        new(
            new()
            {
                Id = id,
                Time = time,
                Tree = default,
            },
            new()
            {
                Engine = "mariadb",
                Id = "1",
                Name = "db",
                Type = DatabaseBackupType.Full,
            }
        );

    private static ClusterLayout Layout(string id, string role) =>
        new("office", id, [], [new(role, "disk", "/dev/sdb", "/srv/db")]);

    private DisasterRecoveryContext Context() =>
        new()
        {
            Vault = _vault,
            VaultLocation = _scratch.Vault,
            Time = TimeProvider.System,
            Say = _ => { },
            Warn = Assert.Fail,
        };

    // Without facts, as the releases wrote manifests.
    private async Task<Snapshot> StoreAsync(ClusterLayout layout, DateTimeOffset time, params string[] tags)
    {
        var manifest = new ClusterManifest(time, layout, new([1], null), [], null);
        var snapshot = await ManifestStore.WriteAsync(_vault, manifest, "a", TimeProvider.System, default);
        return await SnapshotFiles.SaveAsync(_vault, snapshot with { Tags = tags, Facts = new() }, default);
    }

    // Only the description names the cluster, as in the releases.
    private async Task<string> BackUpMachineAsync(
        int port,
        string cluster,
        DateTimeOffset time,
        SnapshotConsistency consistency
    )
    {
        var machine = SampleMachines.Encrypted with { Node = new("b", $"name-{cluster}", cluster, "127.0.0.1", port) };
        using var content = new MemoryStream(machine.ToJson());
        var backup = new TreeBackup(_vault, _vault, new Chunker(_vault.Config.ChunkerPolynomial), TimeProvider.System);
        var request = new BackupRequest { Sources = [], Zone = TimeZoneInfo.Utc };
        var result = await backup.RunAsync(content, "/.holdfast-machine/machine.json", request, default);
        var snapshot = new Snapshot
        {
            Time = time,
            Tree = result.Tree,
            Facts = new()
            {
                IsMachine = true,
                Node = "b",
                Consistency = consistency,
            },
        };
        return (await SnapshotFiles.SaveAsync(_vault, snapshot, default)).Id;
    }

    private async Task<RecoveryPlan> PlanNodeAsync(params string[] options)
    {
        string[] command =
        [
            "recover",
            "node",
            "b",
            "--cluster",
            "c1",
            "--file",
            _scratch["b.raw"],
            "--dry-run",
            "--json",
        ];
        var run = await _scratch.RunAsync([.. command, "--journal-dir", _scratch["journal"], .. options]);
        var reader = new Utf8JsonReader(System.Text.Encoding.UTF8.GetBytes(run.Out));
        return JsonSerializer.Deserialize(ref reader, DisasterRecoveryJson.Default.RecoveryPlan)!;
    }
}
