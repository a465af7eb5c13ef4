using System.Text.RegularExpressions;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Types;

[Collection(SharedByDisks.Name)]
[Tier(Tier.Lab), Area(Area.Instant)]
public sealed partial class RecoveryResourceTests(ThreeNodesWithDisk lab) : IAsyncLifetime
{
    private const string Shared = "/opt/beats/recovery";
    private const string Vault = $"vault: {Shared}/vaults/shop, password-file: {Shared}/key";
    private const string Disk = "disk: { type: disk, device: /dev/shared/orders, target: /srv/orders, fence: lease }";
    private const string Restored = "/srv/orders/restored";
    private const string ServedVault = "rest:http://10.77.0.250:8000/shop/";
    private const string Secret = "open-sesame";

    private HostProcess? _vaultServer;

    private LabCluster Cluster => lab.Cluster;

    /// <summary>Creates a vault, once, with a directory and a disk image whose boot sector halts.</summary>
    public async Task InitializeAsync()
    {
        await lab.ReadyAsync();
        await lab["a"]
            .ShellAsync(
                $"""
                [ ! -e {Shared}/ready ] || exit 0
                mkdir -p {Shared}/files {Shared}/vaults; cd {Shared}
                echo secret >key; head -c 3000000 /dev/urandom >files/film
                perl -e 'print "\xfa\xf4\xeb\xfd", "\0" x 506, "\x55\xaa", "B" x (2**20 - 512)' >disk.img
                export HOLDFAST_VAULT={Shared}/vaults/shop HOLDFAST_PASSWORD_FILE={Shared}/key
                holdfast vault init
                holdfast backup --host files {Shared}/files
                holdfast backup --host disk --image {Shared}/disk.img
                touch ready
                """
            );
    }

    public Task DisposeAsync() => StopVaultServerAsync();

    [ClusterFact]
    [Smoke]
    public async Task An_iSCSI_target_keeps_writes_and_reservations_when_its_owner_loses_power()
    {
        const string Address = "10.77.0.171";
        const string Target = "iqn.2026-01.test:san";
        const string Io = $"qemu-io -f raw -t unsafe iscsi://{Address}/{Target}/0"; // Sends no flush.
        const string Reserve = $"python3 /opt/services/iscsi-reserve.py {Address} {Target}";
        var client = lab.Lab.Client;
        await Cluster.ApplyAsync(
            lab["a"],
            $$"""
            roles:
              san:
                preferred-owners: [b, c]
                resources:
                  {{Disk}}
                  address: { type: ip-address, address: {{Address}}/24 }
                  target: { type: iscsi-target, depends-on: [disk, address], iqn: "{{Target}}", no-auth: yes,
                    snapshots: latest, host: disk, state: /srv/orders/iscsi, {{Vault}} }
            """
        );
        var owner = await lab.OnlineAsync("san");
        await client.ShellAsync($"{Io} -c 'write -P 0x5a 64k 64k'");
        Assert.Equal("4711", (await client.ShellAsync($"{Reserve} 4711")).Trim());
        await lab.RenewedAsync(owner);

        await owner.PowerOffAsync();
        await TakenOverAsync("san", owner);

        Assert.Equal("4711", (await client.ShellAsync(Reserve)).Trim());
        await client.ShellAsync($"! {Io} -c 'write -P 0 64k 4k'"); // Another initiator.
        await client.ShellAsync($"{Io} -r -c 'read -P 0x5a 64k 64k' -c 'read -P 0x42 128k 64k'");
    }

    [ClusterFact]
    public async Task An_instant_restore_is_not_stopped_under_a_program_outside_its_role()
    {
        const string Target = "/srv/by-hand";
        var (a, b) = (lab["a"], lab["b"]);
        await Cluster.ApplyAsync(
            a,
            $$"""
            roles:
              manual:
                possible-owners: [b]
                resources:
                  restore: { type: instant-restore, snapshot: latest, host: files, target: {{Target}}, {{Vault}} }
                  user: { type: process, depends-on: [restore], command: [env, -C, {{Target}}, sleep, infinity] }
            """
        );
        await lab.OnlineAsync("manual");
        var program = b.Start(["env", "-C", Target, "sh", "-c", "touch started; exec sleep infinity"]);
        await b.ShellAsync($"until [ -e {Target}/started ]; do sleep 0.1; done");

        var refusal = await a.ShellAsync("! holdfast recovery stop manual 2>&1");

        Assert.Contains("recovery.in-use", refusal, StringComparison.Ordinal);
        Assert.Contains("fuse", await MountsAsync(b, Target), StringComparison.Ordinal);
        b.Send(program.Id!.Value, Signal.Kill);
        await program.WaitForExitAsync();
        await a.ShellAsync("holdfast recovery stop manual");
        Assert.Equal("", await MountsAsync(b, Target));
    }

    [ClusterFact]
    public async Task An_instant_restore_keeps_its_writers_data_through_an_outage_a_kill_and_a_lost_lease()
    {
        var (a, client) = (lab["a"], lab.Lab.Client);
        await a.ShellAsync(
            $$"""
            echo {{Secret}} >/tmp/login
            holdfast vault-server user shop --user-password-file /tmp/login >{{Shared}}/users
            curl -sf --unix-socket /run/holdfast/agent.sock -X PUT -H 'Content-Type: application/json' \
              http://x/v1/vault-logins -d '{"vault":"{{ServedVault}}","login":{"user":"shop","password":"{{Secret}}"} }'
            """
        );

        // The vault server is not running yet.
        await Cluster.ApplyAsync(a, Shop("hydration-rate: 0"));
        await UntilShownAsync("shop", "cannot be reached");
        _vaultServer = client.Start([
            "holdfast",
            "vault-server",
            $"--data={Shared}/vaults",
            $"--users={Shared}/users",
            "--listen=0.0.0.0:8000",
        ]);
        var owner = await lab.OnlineAsync("shop");
        await WritesAsync(owner);
        Assert.Empty(owner.Find(arguments => arguments.Any(one => one.Contains(Secret, StringComparison.Ordinal))));

        var killed = Assert.Single(FindCommand(owner, "shop.restore"));
        owner.Send(killed, Signal.Kill);
        await lab.UntilAsync(
            () => FindCommand(owner, "shop.restore") is [var id] && id != killed,
            "the restore restarts"
        );
        await WritesAsync(owner);

        await lab.RenewedAsync(owner);
        await owner.PullCableAsync();
        var taker = await TakenOverAsync("shop", owner);
        await WritesAsync(taker);
        Assert.Equal("", await MountsAsync(owner, "/srv/orders"));
        Assert.Equal(0, owner.Resets);
        Assert.Contains("fuse", await MountsAsync(taker, Restored), StringComparison.Ordinal);
        await owner.HealAsync();

        await Cluster.ApplyAsync(taker, Shop("hydration-rate: 1G"));
        await lab.UntilAsync(
            async () =>
                IsComplete().IsMatch((await Cluster.TryCommandAsync(a, "recovery", "show", "shop", "--json")).Output),
            "hydration is complete"
        );
        await StopVaultServerAsync();
        await Cluster.MoveAsync(taker, "shop", "a");

        Assert.Equal("", await MountsAsync(a, Restored));
        await a.ShellAsync($"cmp {Shared}/files/film {Restored}/film");
        var acknowledged = lab.Lines("acknowledged");
        Assert.Empty(acknowledged.Except((await a.ShellAsync($"cat {Restored}/ledger")).Split('\n')));
    }

    [ClusterFact]
    public async Task A_mount_and_a_VM_run_as_resources_and_keep_their_state()
    {
        var a = lab["a"];
        await Cluster.ApplyAsync(a, Inspect("latest"));
        await lab.OnlineAsync("inspect");

        await a.ShellAsync($"cmp {Shared}/files/film /srv/mounted{Shared}/files/film");
        Assert.Single(
            a.Find(arguments =>
                arguments is [var program, ..] && program.EndsWith("qemu-system-x86_64", StringComparison.Ordinal)
            )
        );
        await UntilShownAsync("inspect", "[snapshot.not-found]");

        var mount = Assert.Single(FindCommand(a, "inspect.files"));
        var agent = Assert.Single(a.Find(ProductProcess.Agent));
        a.Send(agent, Signal.Kill);
        await lab.UntilAsync(() => a.Find(ProductProcess.Agent) is [var id] && id != agent, "the agent restarts");
        await lab.RenewedAsync(a);
        await lab.OnlineAsync("inspect");
        Assert.Equal([mount], FindCommand(a, "inspect.files"));

        var changed = await Cluster.TryCommandAsync(a, "apply", "-f", await a.WriteAsync(Inspect("0123abcd")));
        Assert.Contains("belongs to the previous value", changed.Output, StringComparison.Ordinal);

        var deleted = await Cluster.CommandAsync(a, "role", "delete", "inspect", "--yes");
        await lab.UntilAsync(async () => (await Cluster.RolesAsync(a)).Count == 0, "the role is deleted");

        Assert.Contains("holdfast recovery discard /srv/state/vm", deleted, StringComparison.Ordinal);
        await a.ShellAsync("test -e /srv/state/vm/recovery.json");
        Assert.Equal("", await MountsAsync(a, "/srv/mounted"));
        Assert.Empty(a.FindRole("inspect"));
    }

    private static string Shop(string rate) =>
        $$"""
            roles:
              shop:
                preferred-owners: [c, b]
                resources:
                  {{Disk}}
                  restore: { type: instant-restore, depends-on: [disk], target: {{Restored}}, {{rate}}, host: files,
                    snapshot: "latest:{{Shared}}/files", vault: "{{ServedVault}}", password-file: {{Shared}}/key }
                  writer: { type: process, depends-on: [restore], user: root,
                    command: [sh, /opt/services/append.sh, {{Restored}}/ledger, /opt/beats/acknowledged] }
            """;

    private static string Inspect(string bootSnapshot) =>
        $$"""
            roles:
              inspect:
                possible-owners: [a]
                restarts: 0 in 1h
                resources:
                  files: { type: snapshot-mount, snapshot: latest, host: files, target: /srv/mounted,
                    state: /srv/state/files, {{Vault}} }
                  vm: { type: snapshot-vm, snapshot: {{bootSnapshot}}, host: disk, state: /srv/state/vm,
                    memory: 32M, cpus: 1, shutdown-timeout: 0s, {{Vault}} }
                  wrong: { type: snapshot-mount, snapshot: 0123abcd, target: /srv/wrong, state: /srv/state/wrong,
                    critical: false, {{Vault}} }
            """;

    private static IReadOnlyList<int> FindCommand(LabHost host, string name) =>
        host.Find(arguments =>
            arguments is [var program, ..]
            && Path.GetFileName(program) == "holdfast"
            && arguments.Contains($"--name={name}")
        );

    private static Task<string> MountsAsync(LabHost host, string directory) =>
        host.ShellAsync($"grep ' {directory}' /proc/self/mountinfo || true");

    [GeneratedRegex("\"isComplete\": ?true")]
    private static partial Regex IsComplete();

    private async Task StopVaultServerAsync()
    {
        if (_vaultServer?.Id is not { } id)
            return;
        lab.Lab.Client.TrySend(id, Signal.Kill);
        await _vaultServer.WaitForExitAsync();
    }

    private Task UntilShownAsync(string role, string text) =>
        lab.UntilAsync(
            async () =>
                (await Cluster.CommandAsync(lab["a"], "role", "show", role, "--json")).Contains(
                    text,
                    StringComparison.Ordinal
                ),
            $"role {role} shows '{text}'"
        );

    private Task WritesAsync(LabHost host)
    {
        var before = Written();
        return lab.UntilAsync(() => Written() >= before + 5, $"the writer on {host.Name} makes progress");

        int Written() => lab.Lines("acknowledged").Count(line => line.Split('-')[0] == host.Name);
    }

    private async Task<LabHost> TakenOverAsync(string role, LabHost lost)
    {
        LabHost? taker = null;
        await lab.UntilAsync(
            async () => (taker = await Cluster.OwnerAsync(role, lab["a"])) is not null && taker != lost,
            $"another node takes over {role}"
        );
        return taker!;
    }
}
