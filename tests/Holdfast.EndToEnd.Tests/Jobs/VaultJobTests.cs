using System.Text.Json;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Jobs;

/// <summary>Jobs of every kind on one vault, whose server is a role and asks for a login.</summary>
[Tier(Tier.Lab), Area(Area.Jobs)]
public sealed class VaultJobTests(ThreeNodesWithLargeDisk lab) : IClassFixture<ThreeNodesWithLargeDisk>, IAsyncLifetime
{
    private const string Address = "10.77.0.136";
    private const string Vault = $"rest:http://{Address}:8000/jobs/";
    private const string Secret = "open-sesame";
    private const string AsPostgres = "setpriv --reuid=postgres --regid=postgres --init-groups --";

    private static readonly (string Job, string Text)[] Jobs =
    [
        ("trees", "run: backup, paths: [/srv/films/new]"),
        ("trees", "run: backup, paths: [/srv/films/new], type: full"),
        ("picture", "run: image, path: /srv/films/machine.img"),
        ("orders", "run: database, database: orders, data: /srv/films/server"),
        ("tidy", "run: prune, keep: { last: \"1\" }"),
        ("look", "run: check, read: 100%"),
        ("trial", "run: proof, host: trees, scratch: /opt/beats/scratch"),
        ("server-trial", "run: proof, host: orders, scratch: /opt/beats/scratch"),
    ];

    private LabCluster Cluster => lab.Cluster;

    public Task InitializeAsync() => lab.ReadyAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    [ClusterFact]
    public async Task Each_does_its_work_beside_the_disk_that_it_is_about_and_nobody_sees_the_login()
    {
        await lab["a"].ShellAsync($"""
            mkdir -p /opt/beats/depot; install -d -m 755 /opt/beats/scratch
            echo secret >/opt/beats/key; echo {Secret} >/opt/beats/login
            holdfast vault-server user jobs --user-password-file /opt/beats/login >/opt/beats/users; rm /opt/beats/login
            """);
        await Cluster.ApplyAsync(lab["a"], $$"""
            roles:
              films:
                resources:
                  disk: { type: disk, device: /dev/shared/films, target: /srv/films, fence: lease }
              depot:
                resources:
                  address: { type: ip-address, address: {{Address}}/24 }
                  server:
                    type: process
                    command: [/opt/holdfast/holdfast, vault-server, --data, /opt/beats/depot, --users, /opt/beats/users, --listen, "{{Address}}:8000"]
                    user: root
                    depends-on: [address]
                    probes:
                      - { tcp: "{{Address}}:8000" }
            """);
        var owner = await lab.OnlineAsync("films");
        var depot = await lab.OnlineAsync("depot");
        var descriptors = await depot.ShellAsync("readlink /proc/$(pgrep -f '^/opt/holdfast/holdfast vault-server')/fd/* || true"); // A probe's socket may close meanwhile.
        Assert.Contains("socket:", descriptors, StringComparison.Ordinal);
        Assert.DoesNotContain("inotify", descriptors, StringComparison.Ordinal); // Watching its working directory, /, would delay the start.
        await owner.ShellAsync($"RESTIC_REST_USERNAME=jobs RESTIC_REST_PASSWORD={Secret} holdfast vault init --vault {Vault} --password-file /opt/beats/key");
        await owner.ShellAsync($$"""curl -sf --unix-socket /run/holdfast/agent.sock -X PUT -H 'Content-Type: application/json' http://x/v1/vault-logins -d '{"vault":"{{Vault}}","login":{"user":"jobs","password":"{{Secret}}"} }'""");
        await MakeContentAsync(owner);

        foreach (var (name, text) in Jobs)
        {
            await Cluster.ApplyAsync(owner, $"{{ kind: Job, name: {name}, user: root, placement: {{ with: films }}, retries: {{ transient: \"0\" }}, vault: '{Vault}', password-file: /opt/beats/key, {text} }}");
            await lab.OnlineAsync(name, owner);
            await Cluster.CommandAsync(owner, "job", "run", name, "--wait");
        }

        await owner.ShellAsync($"{AsPostgres} sh -c 'cd /; $(ls -d /usr/lib/postgresql/*/bin | tail -1)/pg_ctl -D /srv/films/server -w -m fast stop' >/dev/null");
        using var listed = JsonDocument.Parse(await owner.ShellAsync($"RESTIC_REST_USERNAME=jobs RESTIC_REST_PASSWORD={Secret} holdfast snapshots --vault {Vault} --password-file /opt/beats/key --json"));
        Assert.Equal(["orders", "picture", "trees"], listed.RootElement.EnumerateArray().Select(snapshot => snapshot.Text("hostname")).Order()); // The first of trees was pruned.
        foreach (var host in Cluster.Hosts) Assert.Equal("", (await host.ShellAsync($"grep -rl {Secret} /var/lib/holdfast /run/holdfast /var/log 2>/dev/null || true")).Trim());
    }

    private static Task<string> MakeContentAsync(LabHost host) => host.ShellAsync($"""
        set -e
        mkdir -p /srv/films/new; head -c 3000000 /dev/urandom >/srv/films/new/film; head -c 8388608 /dev/urandom >/srv/films/machine.img
        programs=$(ls -d /usr/lib/postgresql/*/bin | tail -1)
        install -d -o postgres -m 700 /srv/films/server
        cd /
        {AsPostgres} $programs/initdb -D /srv/films/server -A trust -U postgres --no-locale -E UTF8 >/dev/null
        {AsPostgres} $programs/pg_ctl -D /srv/films/server -w -l /srv/films/server/log -o '-k /tmp -c listen_addresses= -c wal_level=replica' start >/dev/null
        psql -h /tmp -U postgres -qc "create table orders (what text); insert into orders values ('kept')"
        """);
}
