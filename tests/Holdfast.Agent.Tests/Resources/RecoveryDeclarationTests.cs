using Holdfast.Agent.Declarations;
using Holdfast.Agent.Resources.Recoveries;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;

namespace Holdfast.Agent.Tests.Resources;

[Tier(Tier.Quick), Area(Area.Instant)]
public sealed class RecoveryDeclarationTests : IDisposable
{
    private const string Vault = "vault: /v, password-file: /d/key";
    private const string Mount = $"type: snapshot-mount, {Vault}, snapshot: latest, depends-on: [disk]";
    private const string Restore = $"type: instant-restore, {Vault}, depends-on: [disk]";
    private const string Iscsi = "type: iscsi-target, iqn: iqn.2026-01.test:a, state: /d/s";
    private const string Served = $"{Iscsi}, images: /d/a.img, depends-on: [disk, address]";
    private const string Vm = $"type: snapshot-vm, {Vault}, snapshot: latest, state: /d/s, depends-on: [disk]";

    private readonly TempDirectory _folder = new("holdfast-recovery-");

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(
        $"{Mount}, target: /mnt/x, state: /d/s, inside: true, allow-other: no, host: --help",
        "mount /mnt/x --snapshot=latest --state=/d/s --inside --vault=/v --password-file=/d/key --host=--help"
    )]
    [InlineData(
        $"{Restore}, target: /d/x, snapshot: 'ab12:/srv', hydration-rate: 5M",
        "restore ab12:/srv --instant --foreground --target=/d/x --hydration-rate=5M --vault=/v --password-file=/d/key"
    )]
    [InlineData(
        $"{Restore}, target: /d/x, snapshot: ab12, ownership-by-name: off, replace-source: on",
        "restore ab12 --instant --foreground --numeric-owners --target=/d/x --replace-source --vault=/v "
            + "--password-file=/d/key"
    )]
    [InlineData(
        $"{Restore}, target: /d/x, database: shop, target-time: '2026-11-21 13:05', tablespaces: {{ '7': /d/t }}",
        "database restore shop --instant --foreground --target-time=2026-11-21T13:05:00.0000000+00:00 --target=/d/x "
            + "--tablespace=7=/d/t --vault=/v --password-file=/d/key"
    )]
    [InlineData(
        $"{Served}, chap-user: u, chap-secret-file: /d/chap, allow-initiators: [iqn.a, iqn.b]",
        "iscsi serve --listen=10.0.0.5:3260 --iqn=iqn.2026-01.test:a --image=/d/a.img --state=/d/s "
            + "--chap-user=u --chap-secret-file=/d/chap --allow-initiator=iqn.a --allow-initiator=iqn.b"
    )]
    [InlineData(
        $"{Iscsi}, {Vault}, snapshots: [ab, cd], address: '::1', port: 3261, write-cache: yes, depends-on: [disk]",
        "iscsi serve ab cd --no-auth --listen=[::1]:3261 --iqn=iqn.2026-01.test:a --state=/d/s --write-cache "
            + "--vault=/v --password-file=/d/key"
    )]
    [InlineData(
        $"{Vm}, memory: 1G, network: 'bridge:br0'",
        "vm start latest --state=/d/s --memory=1G --network=bridge:br0 --vault=/v --password-file=/d/key"
    )]
    public void The_keys_become_the_arguments_of_the_command(string properties, string expected)
    {
        var role = TestRole.Declared(Resources(properties));

        var arguments = RecoveryResourceType.Of(role.Resources[0])!.ArgumentsOf(role, role.Resources[0]);

        Assert.Equal([.. expected.Split(' '), "--name=orders.it"], arguments);
    }

    [Theory]
    [InlineData($"{Mount}, target: /mnt/x, state: /var/s", "state", "would be lost in a failover")]
    [InlineData($"{Mount}, target: /mnt/x, state: /d/../var/s", "state", "without . or ..")]
    [InlineData($"{Mount}, target: /, state: /d/s", "target", "an absolute path")]
    [InlineData($"{Mount}, target: /d/x, state: /d/x/s", "state", "the mount would hide it")]
    [InlineData($"{Mount}, target: /mnt/x, state: /d/s, inside: maybe", "inside", "yes or no")]
    [InlineData($"{Restore}, target: /var/x, snapshot: latest", "target", "would be lost in a failover")]
    [InlineData($"{Restore}, target: /d/x", "snapshot", "either snapshot or database")]
    [InlineData($"{Restore}, target: /d/x, snapshot: --delete", "snapshot", "does not start with '-'")]
    [InlineData($"{Restore}, target: /d/x, snapshot: latest, immediate: yes", "immediate", "needs the key database")]
    [InlineData($"{Restore}, target: /d/x, database: a, host: b", "host", "cannot be combined with database")]
    [InlineData($"{Restore}, target: /d/x, database: a, target-time: '13:05'", "target-time", "a date and time")]
    [InlineData($"{Restore}, target: /d/x, database: a, target-xid: 7, immediate: on", "immediate", "only one")]
    [InlineData($"{Restore}, target: /d/x, database: a, tablespaces: {{ '7': /t }}", "tablespaces", "would be lost")]
    [InlineData($"{Restore}, target: /d/, snapshot: latest", "target", "use a subdirectory, such as /d/data")]
    [InlineData(Served, "chap-user", "anyone who reaches 10.0.0.5")]
    [InlineData($"{Served}, no-auth: no", "chap-user", "anyone who reaches 10.0.0.5")]
    [InlineData($"{Served}, address: 0.0.0.0", "chap-user", "anyone who reaches 0.0.0.0")]
    [InlineData($"{Served}, address: '3260', no-auth: yes", "address", "an IP address")]
    [InlineData($"{Served}, chap-user: u", "chap-user", "requires chap-secret-file")]
    [InlineData($"{Served}, no-auth: yes, snapshots: latest, vault: /v", "password-file", "is missing")]
    [InlineData($"{Served}, no-auth: yes, vault: 'rest:http://u:secret@h/'", "vault", "must not contain credentials")]
    [InlineData($"{Iscsi}, images: /a.img, no-auth: yes, depends-on: [disk, address]", "images", "would be lost")]
    [InlineData($"{Iscsi}, images: /d/a.img, depends-on: [disk]", "depends-on", "names no ip-address")]
    [InlineData($"{Iscsi}, no-auth: yes, depends-on: [disk, address]", "snapshots", "name 0 LUNs")]
    [InlineData($"{Vm}, vnc: '127.0.0.1:5900', vnc-password-file: /p, no-auth: yes", "no-auth", "cannot be combined")]
    [InlineData($"{Vm}, network: 'bridge:a,helper=x'", "network", "none, user or bridge:NAME")]
    [InlineData($"{Vm}, shutdown-timeout: 1m", "stop-timeout", "longer than shutdown-timeout")]
    public void An_invalid_declaration_is_refused_at_its_key(string properties, string key, string complaint)
    {
        var problem = Assert.Single(TestRole.Read(Resources(properties)).Problems);

        Assert.Equal($"roles.orders.resources.it.{key}", problem.Path);
        Assert.Contains(complaint, problem.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret@", problem.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("command: [postgres, -D, /d/x], depends-on: [disk]", false)]
    [InlineData("command: [postgres, -D/d/x]", false)]
    [InlineData("command: [sh, -c, 'cat /d/x/file']", false)]
    [InlineData("command: [postgres], environment: { PGDATA: /d/x }", false)]
    [InlineData("command: [postgres], directory: /d/x/", false)]
    [InlineData("command: [postgres, -D, /d/x], depends-on: [it]", true)]
    [InlineData("command: [postgres, -D, /d/x2, /other/d/x]", true)]
    public void A_resource_that_uses_the_target_must_depend_on_the_restore(string user, bool isValid)
    {
        var resources = Resources($"{Restore}, target: /d/x, snapshot: latest") + $"\ndb: {{ type: process, {user} }}";

        var problems = TestRole.Read(resources).Problems.Select(problem => problem.Message);

        string[] expected = ["db uses /d/x and could start before it is mounted; add it to the depends-on of db."];
        Assert.Equal(isValid ? [] : expected, problems);
    }

    [Fact]
    public void Two_resources_cannot_share_a_state_directory()
    {
        var problems = TestRole.Read(Resources(Vm) + $"\nother: {{ {Vm} }}").Problems;

        Assert.Contains(problems, problem => problem.Message.Contains("its own directory", StringComparison.Ordinal));
    }

    [Fact]
    public void The_types_are_refused_until_a_rolling_upgrade_is_finished()
    {
        var role = TestRole.Declared(Resources(Vm));

        var error = Assert.Throws<HoldfastException>(() => ResourceTypes.RequireFormat(role, 1));

        Assert.Equal("format.not-yet", error.Code);
        Assert.Contains("'type: snapshot-vm'", error.Message, StringComparison.Ordinal);
        ResourceTypes.RequireFormat(role, 2);
    }

    [Fact]
    public void Deleting_the_role_says_what_is_kept()
    {
        var text = RecoveryResourceType.DescribeKeptState(TestRole.Declared(Resources(Vm)));

        Assert.Contains("mount /d and run 'holdfast recovery discard /d/s'", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_names_the_file_and_the_bridge_that_it_lacks()
    {
        var role = OnOneNode("type: snapshot-vm, snapshot: latest, state: /s, network: 'bridge:absent0'");

        var problems = await TestRole.CheckOnNodeAsync(role);

        Assert.Contains(problems, one =>
            one.Message.StartsWith($"there is no file {_folder.Path}", StringComparison.Ordinal)
        );
        Assert.Contains(problems, one => one.Message == "there is no bridge absent0 on node a.");
    }

    [Theory]
    [InlineData("snapshot: ab12, ownership-by-name: no", "ownership-by-name 6")]
    [InlineData("snapshot: ab12, replace-source: yes", "replace-source 6")]
    [InlineData("database: shop, replace-source: yes", "")]
    public void The_choices_for_restored_files_need_record_format_6(string keys, string expected)
    {
        var resource = OnOneNode($"type: instant-restore, target: /d/x, {keys}").Resources[0];

        var newer = RecoveryResourceType.Of(resource)!.NewerKeysOf(resource);

        Assert.Equal(expected, string.Concat(newer.Select(one => $"{one.Key} {one.Format}")));
    }

    [Theory]
    [InlineData("snapshot-vm", "state", "recovery.json")]
    [InlineData("instant-restore", "target", "restored-file")]
    public async Task The_snapshot_of_existing_data_cannot_change(string type, string key, string file)
    {
        var data = Directory.CreateDirectory(Path.Join(_folder.Path, "data")).FullName;
        var present = Role("aa11", data);
        Assert.False(await IsRefusedAsync(Role("bb22", data)));

        await File.WriteAllTextAsync(Path.Join(data, file), "");

        Assert.True(await IsRefusedAsync(Role("bb22", data)));
        Assert.False(await IsRefusedAsync(Role("aa11", data)));
        Assert.False(await IsRefusedAsync(Role("bb22", $"{data}2")));

        RoleSpec Role(string snapshot, string directory) =>
            OnOneNode($"type: {type}, snapshot: {snapshot}, {key}: {directory}");

        async Task<bool> IsRefusedAsync(RoleSpec role) =>
            (await TestRole.CheckOnNodeAsync(role, present)).Any(one =>
                one.Path.EndsWith(".snapshot", StringComparison.Ordinal)
            );
    }

    [Fact]
    public async Task Local_state_does_not_silently_stay_behind_when_the_only_owner_changes()
    {
        var role = OnOneNode("type: snapshot-vm, snapshot: latest, state: /s");

        var problems = await TestRole.CheckOnNodeAsync(role, role with { PossibleOwners = [new("b")] });

        Assert.Contains(problems, one => one.Message.StartsWith("holds data on b", StringComparison.Ordinal));
    }

    private static string Resources(string properties) =>
        $$"""
            it: { {{properties}} }
            disk: { type: disk, device: /dev/x, target: /d }
            address: { type: ip-address, address: 10.0.0.5/24 }
            """;

    private RoleSpec OnOneNode(string properties)
    {
        var resource = $"{{ {properties}, vault: /v, password-file: {_folder.Path}/key }}";
        var result = DeclarationReader.Read(
            $"roles: {{ orders: {{ possible-owners: [a], resources: {{ it: {resource} }} }} }}",
            "test.yaml",
            null
        );
        result.ThrowIfInvalid();
        return result.Roles.Single();
    }
}
