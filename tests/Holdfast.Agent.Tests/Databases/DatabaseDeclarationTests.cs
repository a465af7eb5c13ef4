using Holdfast.Agent.Backups;
using Holdfast.Agent.Databases;
using Holdfast.Agent.Declarations;
using Holdfast.Agent.Resources.Postgres;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Tests.Replication;
using Holdfast.Configuration;
using Holdfast.Contracts.Databases;

namespace Holdfast.Agent.Tests.Databases;

[Tier(Tier.Quick), Area(Area.Postgres)]
public sealed class DatabaseDeclarationTests
{
    internal static string Yaml(
        string properties = "",
        string members = "a, b, c",
        string keys = "",
        string name = "db"
    ) =>
        $"name: {name}\npossible-owners: [{members}]\n{keys}\nresources: {{ pg: {{ type: postgresql, {properties} }} }}\n";

    internal static RoleSpec Role(string properties = "", string members = "a, b, c", string name = "db") =>
        Assert.Single(Read(Yaml(properties, members, name: name)));

    [Fact]
    public void The_resource_determines_how_the_role_is_replicated() =>
        Assert.Equal(
            new ReplicationSpec
            {
                Resource = new("pg"),
                OnStandbyLoss = StandbyLossPolicy.Continue,
                SynchronousStandbys = 2,
                MaxLagBytes = 1 << 20,
                Adopt = new("b"),
            },
            Role("on-standby-loss: continue, synchronous-standbys: 2, max-lag: 1 MiB, adopt: B").Replication
        );

    // Replication rule 5.
    [Fact]
    public void Two_members_must_choose_between_blocking_and_continuing()
    {
        Assert.Equal("on-standby-loss", KeyOf(Yaml(members: "a, b")));
        Assert.NotNull(Role("on-standby-loss: block", "a, b").Replication);
        Assert.NotNull(Role("replication: asynchronous", "a, b").Replication);
    }

    [Theory]
    [InlineData("a", "", "possible-owners")]
    [InlineData("", "", "possible-owners")]
    [InlineData("a, b, c", "mode: everywhere", "mode")]
    [InlineData("a, b, c", "standby-of: other", "standby-of")]
    public void A_role_that_cannot_be_replicated_is_refused(string members, string keys, string key) =>
        Assert.Equal(key, KeyOf(Yaml(members: members, keys: keys)));

    [Theory]
    [InlineData("}, second: { type: postgresql", "type")]
    [InlineData("}, d: { type: disk, device: /dev/sdz, target: /var/lib/postgresql", "data")]
    [InlineData("depends-on: [ip] }, ip: { type: ip-address, address: 10.0.0.9/24", "depends-on")]
    [InlineData("data: /", "data")]
    [InlineData("data: /srv/../etc", "data")]
    [InlineData("bin: bin", "bin")]
    [InlineData("port: 80", "port")]
    [InlineData("user: root", "user")]
    [InlineData("health-port: 5432", "health-port")]
    [InlineData("health-port: 70000", "health-port")]
    [InlineData("replication: sync", "replication")]
    [InlineData("replication: asynchronous, on-standby-loss: block", "on-standby-loss")]
    [InlineData("synchronous-standbys: 3", "synchronous-standbys")]
    [InlineData("synchronous-standbys: 0", "synchronous-standbys")]
    [InlineData("max-lag: 5s", "max-lag")]
    [InlineData("max-slot-wal: 1MiB", "max-slot-wal")]
    [InlineData("diverged-wal-retention: 30m", "diverged-wal-retention")]
    [InlineData("diverged-wal-retention: never", "diverged-wal-retention")]
    [InlineData("adopt: d", "adopt")]
    [InlineData("adopt-data: /srv/old", "adopt-data")]
    [InlineData("parameters: { Synchronous_Standby_Names: '*' }", "Synchronous_Standby_Names")]
    [InlineData("parameters: { include: /etc/passwd }", "include")]
    [InlineData("parameters: { recovery_target_time: now }", "recovery_target_time")]
    [InlineData("parameters: { synchronous_commit: local }", "synchronous_commit")]
    [InlineData("parameters: { max_replication_slots: 4 }", "max_replication_slots")]
    [InlineData("parameters: { fsync: f }", "fsync")]
    [InlineData("parameters: { work_mem: \"1MB\\nfsync=off\" }", "work_mem")]
    [InlineData("parameters: { 'a=b': c }", "a=b")]
    [InlineData("pg-hba: [host all all trust]", "pg-hba")]
    public void An_invalid_property_is_refused_by_its_key(string properties, string key) =>
        Assert.Equal(key, KeyOf(Yaml(properties)));

    [Theory]
    [InlineData("hostssl all all 10.0.0.0/24 scram-sha-256 # the office's \"desks", true)]
    [InlineData("local\t\"my #db\" app,  +staff peer map=x", true)]
    [InlineData("host all all 10.0.0.0 255.255.255.0 md5", true)]
    [InlineData("host all all .example.com ldap ldapserver=l ldapprefix=\"cn=\"", true)]
    [InlineData("host all all 2001:db8::/32 reject", true)]
    [InlineData("host all all 10.0.0.1 md5", false)]
    [InlineData("host all all 10.0.0.0/33 md5", false)]
    [InlineData("host all all all scram", false)]
    [InlineData("host all all all peer", false)]
    [InlineData("host all all all md5 extra", false)]
    [InlineData("host \"all all all md5", false)]
    [InlineData("host all all all md5\nhost all all all trust", false)]
    [InlineData("include /etc/passwd", false)]
    [InlineData("# nothing", false)]
    public void A_pg_hba_line_is_checked(string line, bool isValid) =>
        Assert.Equal(isValid, PgHbaLine.WhyInvalid(line) is null);

    [Theory]
    [InlineData("", "c, d, e", "port")]
    [InlineData("port: 5433, health-port: 5432", "c, d, e", "health-port")]
    [InlineData("port: 5433, data: /var/lib/postgresql/holdfast/db/inner", "c, d, e", "data")]
    [InlineData("port: 5433, adopt: c, adopt-data: /var/lib/postgresql/holdfast/db/", "c, d, e", "data")]
    [InlineData("port: 5433", "c, d, e", null)]
    [InlineData("data: /var/lib/postgresql/holdfast/db", "d, e, f", null)]
    public void Databases_on_one_node_share_no_port_or_directory(string properties, string members, string? key)
    {
        var other = Role(properties, members, "other");

        Assert.Equal(key, KeyOf(SpecRelations.Validate([other], [Role(), other])));
    }

    [Theory]
    [InlineData("standby-of: db", null)]
    [InlineData("standby-of: dv", "standby-of")]
    [InlineData("standby-of: read", "standby-of")]
    [InlineData("standby-of: db\npossible-owners: [d]", "standby-of")]
    public void A_read_role_follows_a_database_that_shares_its_nodes(string keys, string? key)
    {
        var reader = Assert.Single(Read($"name: read\n{keys}"));

        Assert.Equal(key, KeyOf(SpecRelations.Validate([reader], [Role(), reader])));
        Assert.Contains(SpecDiff.Between(null, reader), change => change.Path == "roles.read.standby-of");
    }

    [Theory]
    [InlineData("", "data: /srv/new", "a, b, c", "data")]
    [InlineData("", "user: other", "a, b, c", "user")]
    [InlineData("", "port: 5433", "a, b, c", "port")]
    [InlineData("", "adopt: b", "a, b, c", "adopt")]
    [InlineData("adopt: b, adopt-data: /srv/old", "pg-hba: []", "a, b, c", "adopt-data")]
    [InlineData("", "on-standby-loss: block", "b, c", "possible-owners")]
    [InlineData("", "", "a, b, w", "possible-owners")]
    [InlineData("adopt: b, adopt-data: /srv/old", "on-standby-loss: block, pg-hba: []", "a, c", null)]
    [InlineData("adopt: b", "", "a, b, c", "pg-hba")]
    [InlineData("", "port: 5432, max-lag: 1G", "a, b, c", null)]
    public void A_change_may_not_abandon_the_data_or_the_primary(
        string before,
        string after,
        string members,
        string? key
    ) =>
        Assert.Equal(
            key,
            KeyOf(DatabaseChanges.Validate(Role(before), Role(after, members), DatabaseScene.Running().View))
        );

    [Fact]
    public void The_resource_cannot_be_added_to_a_role_or_removed_from_it()
    {
        var (plain, view) = (Assert.Single(Read("name: db")), DatabaseScene.Running().View);

        Assert.Equal("resources", KeyOf(DatabaseChanges.Validate(Role(), plain, view)));
        Assert.Equal("resources", KeyOf(DatabaseChanges.Validate(plain, Role(), view)));
    }

    [Fact]
    public void A_restored_configuration_cannot_point_the_role_at_another_directory()
    {
        RestoreTarget.RequireSameDatabases(ViewOf(Role("parameters: { work_mem: 8MB }")), ViewOf(Role()));

        var refusal = Assert.Throws<HoldfastException>(() =>
            RestoreTarget.RequireSameDatabases(ViewOf(Role("data: /srv/other")), ViewOf(Role()))
        );

        Assert.Contains("role delete db", refusal.Hint, StringComparison.Ordinal);

        static ClusterView ViewOf(RoleSpec role) =>
            ClusterView.Empty with
            {
                Roles = ClusterView.Empty.Roles.Add(role.Name, new(role, 1)),
            };
    }

    [Fact]
    public void A_parameter_changes_in_place_and_announces_a_rolling_restart_if_it_needs_one()
    {
        var restarting = Role("parameters: { work_mem: 8MB, Shared_Buffers: 1GB }");

        Assert.True(SpecEffects.Between(Role(), restarting).IsInPlace);
        Assert.Empty(Warnings("work_mem: 8MB"));
        Assert.Contains(
            "changing shared_buffers needs a rolling restart",
            Assert.Single(Warnings("work_mem: 8MB, Shared_Buffers: 1GB")),
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("max_connections: 50", "the primary restarts in place")]
    [InlineData("max_wal_senders: 5", "cannot be below 10")]
    public void A_limit_that_is_set_for_the_first_time_announces_its_effect(string parameter, string warning) =>
        Assert.Contains(Warnings(parameter), text => text.Contains(warning, StringComparison.Ordinal));

    [Fact]
    public void Connections_must_exceed_the_reserved_ones()
    {
        Assert.Equal("max_connections", KeyOf(Yaml("parameters: { max_connections: 3 }")));
        Assert.Equal("max_connections", KeyOf(Yaml("parameters: { max_connections: 9, reserved_connections: 6 }")));
        Assert.NotNull(Role("parameters: { max_connections: 3, superuser_reserved_connections: 2 }").Replication);
    }

    [Theory]
    [InlineData(200, 99, "max_connections")]
    [InlineData(200, 100, null)]
    [InlineData(50, 50, null)]
    public void A_limit_cannot_be_lowered_below_what_the_primary_runs_with(int before, int after, string? key)
    {
        var limits = new Dictionary<string, int> { ["max_connections"] = 100 };
        var view = DatabaseScene.Running().Report("a", report => report with { Limits = limits }).View;

        Assert.Equal(key, KeyOf(DatabaseChanges.Validate(With(before), With(after), view)));

        static RoleSpec With(int limit) => Role($"parameters: {{ max_connections: {limit} }}");
    }

    [Fact]
    public void A_create_request_becomes_YAML_in_which_its_texts_stay_texts()
    {
        const string Text = "%m: 'x' #\"y\" {z}, ";
        var settings = new DatabaseSettings(Parameters: new Dictionary<string, string> { ["log_line_prefix"] = Text });
        var request = new DatabaseCreateRequest(
            "db",
            ["a", "B", "c"],
            "10.0.0.1/24",
            "10.0.0.2/24",
            Settings: settings
        );

        var roles = Read(DeclarationWriter.Write(DatabaseDeclarations.Create(request)));

        Assert.Equal(Text, PostgresSettings.Find(roles[0])!.Parameters["log_line_prefix"]);
        Assert.Equal(
            [new("db")],
            roles[0].Resources.Single(resource => resource.Type == "ip-address").DependsOn.AsEnumerable()
        );
        Assert.Equal(("db-read", "db"), (roles[1].Name.Value, roles[1].StandbyOf?.Value));
    }

    [Fact]
    public void An_update_keeps_what_it_does_not_name()
    {
        var role = Role(
            "on-standby-loss: block, health-port: 8008, max-lag: 1G, parameters: { a.x: 1, a.y: 2, a.z: 3 }"
        );
        var settings = new DatabaseSettings(
            ReplicationMode.Asynchronous,
            HealthPort: 0,
            Parameters: new Dictionary<string, string> { ["A.Y"] = "4" }
        );

        var updated = DatabaseDeclarations.Update(role, new(Settings: settings, ResetParameters: ["a.z"]));

        Assert.Equal(
            Role("replication: asynchronous, max-lag: 1G, parameters: { a.x: 1, a.y: 4 }"),
            SpecCompiler.Complete(updated)
        );
        Assert.Throws<HoldfastException>(() => DatabaseDeclarations.Update(role, new(ResetParameters: ["a.w"])));
    }

    [Fact]
    public void Only_a_database_without_rules_of_its_own_admits_every_address()
    {
        var reduced = DatabaseDeclarations.Update(Role("adopt: d", "a, b, c, d"), new(["a", "b", "c"]));

        Assert.Equal(PostgresSettings.DefaultPgHba, Assert.Single(PostgresSettings.Find(Role())!.PgHba));
        Assert.Empty(PostgresSettings.Find(Role("adopt: a"))!.PgHba);
        Assert.Empty(PostgresSettings.Find(Read(DeclarationWriter.Write(reduced))[0])!.PgHba);
    }

    [Fact]
    public void A_disk_cannot_be_mounted_over_an_existing_database()
    {
        var disk = Read("name: files\nresources: { d: { type: disk, device: /dev/sdz, target: /var/lib/postgresql } }")[
            0
        ];

        Assert.Equal("data", KeyOf(SpecRelations.Validate([disk], [Role(), disk])));
    }

    [Fact]
    public void The_data_of_a_deleted_database_is_reused_only_with_that_of_its_last_primary()
    {
        const string Adopted = "adopt: a, adopt-data: /srv/old";
        var view = DatabaseScene.Running().AfterDeleting(DatabaseScene.Running().Role("db", _ => Role(Adopted))).View;

        Assert.Contains("reuses", DatabaseReuse.Check(view, Role(Adopted)), StringComparison.Ordinal);
        Assert.Throws<HoldfastException>(() => DatabaseReuse.Check(view, Role(members: "b, c, d")));
        Assert.Throws<HoldfastException>(() => DatabaseReuse.Check(view, Role()));
    }

    [Theory]
    [InlineData("", "c, d, e", "reuses the copies on c, which may be outdated")]
    [InlineData("", "d, e, f", "starts empty")]
    [InlineData("data: /srv/new", "a, b, c", "starts empty")]
    public void A_new_role_that_lacks_the_last_primary_says_where_the_data_is(string keys, string members, string text)
    {
        var deleted = DatabaseScene
            .Running()
            .Role("db", _ => Role("on-standby-loss: continue", "a, b"))
            .InFormat(DeletedDatabase.RetirementFormat);

        var warning = DatabaseReuse.Check(deleted.AfterDeleting(deleted).View, Role(keys, members));

        Assert.Contains(text, warning, StringComparison.Ordinal);
        Assert.Contains("/var/lib/postgresql/holdfast/db on node a", warning, StringComparison.Ordinal);
    }

    [Fact]
    public void A_limit_that_is_reset_announces_no_restart()
    {
        var limited = Role("parameters: { max_connections: 50 }");

        var warning = Assert.Single(DatabaseChanges.Warnings(limited, Role(), DatabaseScene.Running().View));

        Assert.Contains("keeps its present value", warning, StringComparison.Ordinal);
    }

    [Fact]
    public void The_address_of_a_database_is_refused_for_another_role()
    {
        const string Address = "ip: { type: ip-address, address: 10.0.0.9/24";
        var web = Read($"name: web\nresources: {{ {Address} }} }}")[0];

        Assert.Equal("address", KeyOf(SpecRelations.Validate([web], [Role($"}}, {Address}"), web])));
    }

    private static IEnumerable<string> Warnings(string parameters)
    {
        var limits = new Dictionary<string, int> { ["max_connections"] = 100 };
        var view = DatabaseScene.Running().Report("a", report => report with { Limits = limits }).View;
        return DatabaseChanges.Warnings(Role(), Role($"parameters: {{ {parameters} }}"), view);
    }

    private static RoleSpec[] Read(string yaml)
    {
        var result = DeclarationReader.Read(yaml, "db.yaml", null);
        result.ThrowIfInvalid();
        return [.. result.Roles];
    }

    private static string KeyOf(string yaml) =>
        Assert.Single(DeclarationReader.Read(yaml, "db.yaml", null).Problems).Path.Split('.')[^1];

    private static string? KeyOf(IEnumerable<SpecProblem> problems) => problems.SingleOrDefault()?.Path.Split('.')[^1];
}
