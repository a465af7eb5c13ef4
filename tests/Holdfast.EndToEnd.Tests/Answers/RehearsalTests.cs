using System.Text.Json;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Answers;

/// <summary>A role is started for real on a node that does not own it, and nothing of that is seen outside or left behind.</summary>
[Tier(Tier.Lab), Area(Area.Resources)]
public sealed class RehearsalTests(ThreeNodesWithDiskAndStandbys lab) : IClassFixture<ThreeNodesWithDiskAndStandbys>, IAsyncLifetime
{
    private const string Target = "/srv/orders";

    private LabHost A => lab["a"];

    private LabHost B => lab["b"];

    private LabCluster Cluster => lab.Cluster;

    public Task InitializeAsync() => lab.ReadyAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    [ClusterFact]
    public async Task A_role_that_runs_elsewhere_is_started_beside_it_in_a_network_of_its_own()
    {
        await Cluster.ApplyAsync(A, Declarations.Echo("echo", "10.77.0.195", 7195, "preferred-owners: [a]"));
        await lab.OnlineAsync("echo", A);
        var epoch = (await Cluster.RoleAsync(A, "echo")).Text("epoch");

        var answer = await RehearseAsync("echo", 0);

        Assert.Equal(("b", true, true), (answer.Text("node"), answer.GetProperty("passed").GetBoolean(), answer.GetProperty("whole").GetBoolean()));
        Assert.All(answer.GetProperty("resources").EnumerateArray(), resource => Assert.Equal("online", resource.Text("outcome")));
        Assert.True(answer.GetProperty("takeoverMs").GetDouble() > answer.GetProperty("startMs").GetDouble()); // The wait for the lease comes first.
        await RequireNothingLeftAsync();
        Assert.False(await B.HasAddressAsync("10.77.0.195"));
        Assert.StartsWith("a ", await lab.AskAsync("10.77.0.195", 7195), StringComparison.Ordinal);
        Assert.Equal(epoch, (await Cluster.RoleAsync(A, "echo")).Text("epoch"));
        await Cluster.RefusedAsync(A, 4, "rehearsal.owner", "rehearse", "echo", "--on", "a");
        await Cluster.RefusedAsync(A, 3, "role.not-found", "rehearse", "nothing");
    }

    [ClusterFact]
    public async Task A_node_on_which_a_role_would_not_work_is_found_before_it_is_needed()
    {
        await Cluster.ApplyAsync(A, """
            roles:
              fragile:
                preferred-owners: [a]
                resources:
                  service: { type: process, command: [/bin/sh, -c, "test $HOLDFAST_NODE = a || { echo there is no licence here; exit 3; }; exec sleep infinity"], user: nobody, probes: [ { command: [/bin/sleep, "0.2"] } ] }
                  after: { type: script, online: [/bin/true], offline: [/bin/true], user: nobody, depends-on: [service] }
                  rooted: { type: script, online: [/bin/true], offline: [/bin/true], user: root }
            """);
        await lab.OnlineAsync("fragile", A);

        var resources = (await RehearseAsync("fragile", 4)).GetProperty("resources").EnumerateArray().ToDictionary(resource => resource.Text("name"));

        Assert.Equal("failed", resources["service"].Text("outcome"));
        Assert.Contains("there is no licence here", resources["service"].Text("reason"), StringComparison.Ordinal);
        Assert.Equal("skipped", resources["after"].Text("outcome"));
        Assert.Equal("skipped", resources["rooted"].Text("outcome")); // Root could reach out.
        await lab.OnlineAsync("fragile", A);
        await RequireNothingLeftAsync();
    }

    [ClusterFact]
    public async Task What_it_writes_is_gone_with_it()
    {
        await Cluster.ApplyAsync(A, """
            roles:
              writer:
                preferred-owners: [a]
                resources:
                  service: { type: process, command: [/bin/sh, -c, "echo x >/var/tmp/rehearsed && exec sleep infinity"], user: nobody, probes: [ { command: [/usr/bin/test, -s, /var/tmp/rehearsed] } ] }
            """);
        await lab.OnlineAsync("writer", A);

        Assert.True((await RehearseAsync("writer", 0)).GetProperty("whole").GetBoolean());

        await B.ShellAsync("test ! -e /var/tmp/rehearsed");
        await A.ShellAsync("test -e /var/tmp/rehearsed; rm /var/tmp/rehearsed");
        await RequireNothingLeftAsync();
    }

    [ClusterFact]
    public async Task PostgreSQL_is_rehearsed_on_a_copy_on_write_of_its_disk_which_does_not_change_by_a_bit()
    {
        await StartDatabaseAsync();
        var online = (await RehearseAsync("orders", 0)).GetProperty("resources").EnumerateArray().ToList();
        Assert.All(online, resource => Assert.Equal("skipped", resource.Text("outcome"))); // Its owner is writing: there is no copy of one moment.
        Assert.Contains("--freeze", online[0].Text("reason"), StringComparison.Ordinal);

        await Cluster.CommandAsync(A, "role", "stop", "orders", "--wait");
        var before = await A.ShellAsync("sha256sum < /dev/shared/orders");
        var answer = await RehearseAsync("orders", 0);

        Assert.True(answer.GetProperty("whole").GetBoolean(), answer.ToString());
        Assert.Equal(before, await A.ShellAsync("sha256sum < /dev/shared/orders"));
        await RequireNothingLeftAsync();
        await Cluster.CommandAsync(A, "role", "start", "orders", "--wait");
        await Cluster.CommandAsync(A, "role", "stop", "orders", "--wait");
    }

    [ClusterFact]
    public async Task A_database_that_runs_is_rehearsed_on_its_own_disk_while_clients_write()
    {
        await StartDatabaseAsync();
        await SqlAsync("drop table if exists rows; create table rows (n int primary key)");
        var epoch = (await Cluster.RoleAsync(A, "orders")).Text("epoch");
        // What was deleted while somebody has it open: a mount for reading would delete it for good, beneath its owner.
        var open = A.Start(["sh", "-c", $"exec 7<>{Target}/open; head -c 100000 /dev/zero >&7; rm {Target}/open; exec sleep 600"]);
        var client = A.Start(["sh", "-c", "n=0; while :; do n=$((n + 1)); psql -h 127.0.0.1 -U postgres -qc \"insert into rows values ($n)\" && echo $n >>/opt/beats/acknowledged; done"]);
        try
        {
            await lab.UntilAsync(() => lab.Numbers("acknowledged").Count > 5, "a client writes");

            var answer = await RehearseAsync("orders", 0, "--freeze", "20s");

            Assert.True(answer.GetProperty("whole").GetBoolean(), answer.ToString());
            Assert.True(answer.GetProperty("frozenMs").GetDouble() > 0);
            Assert.True(answer.GetProperty("takeoverMs").GetDouble() > answer.GetProperty("startMs").GetDouble());
            var before = lab.Numbers("acknowledged").Count;
            await lab.UntilAsync(() => lab.Numbers("acknowledged").Count > before + 5, "the client goes on");
        }
        finally
        {
            foreach (var started in new[] { client, open })
            {
                if (started.Id is { } process) A.TrySend(process, Signal.Kill);
            }
        }

        Assert.Equal($"{lab.Numbers("acknowledged").Count}", await SqlAsync($"select count(*) from rows where n in ({string.Join(',', lab.Numbers("acknowledged"))})"));
        Assert.Equal(epoch, (await Cluster.RoleAsync(A, "orders")).Text("epoch"));
        await RequireNothingLeftAsync();
        await Cluster.CommandAsync(A, "role", "stop", "orders", "--wait");
        await A.ShellAsync("e2fsck -fn /dev/shared/orders");
    }

    [ClusterFact]
    public async Task Whoever_dies_while_a_disk_is_held_still_holds_nobody_up()
    {
        // It never comes online in a rehearsal, so that one lasts as long as it may.
        await Cluster.ApplyAsync(A, $$"""
            roles:
              orders:
                preferred-owners: [a]
                resources:
                  data: { type: disk, device: /dev/shared/orders, target: {{Target}}, fence: lease }
                  beat: { type: process, depends-on: [data], user: nobody, command: [/usr/bin/perl, -e, 'while (1) { if (open(my $beat, ">>", "{{Target}}/beats/beat")) { print $beat "x\n"; close($beat) } select(undef, undef, undef, 0.05) }'], probes: [ { command: [/bin/sh, -c, "test -z \"$HOLDFAST_REHEARSING\" && touch {{Target}}/beats/probe"], interval: 100ms, timeout: 300ms } ] }
            """);
        await lab.UntilAsync(async () => (await A.RunAsync(["mountpoint", "-q", Target], ClusterFixture.Limit)).ExitCode == 0, "the disk is mounted");
        await A.ShellAsync($"install -d -o nobody {Target}/beats");
        await lab.OnlineAsync("orders", A);
        var epoch = (await Cluster.RoleAsync(A, "orders")).Text("epoch");

        var service = Assert.Single(A.Find(IsBeat));
        var undisturbed = await HoldStillAsync("3s");
        var over = await undisturbed;
        Assert.True(over.ExitCode == 4 && over.Output.Contains("[rehearsal.void]", StringComparison.Ordinal), over.Output);
        await RequireWritingAsync(A);
        Assert.Equal(service, Assert.Single(A.Find(IsBeat))); // Its own probe waited too, and nobody took that for a failure.

        var withoutAgent = await HoldStillAsync("20s");
        A.Send(Assert.Single(A.Find(ProductProcess.Agent)), Signal.Kill);
        await RequireWritingAsync(A);
        Assert.NotEqual(0, (await withoutAgent).ExitCode);
        await lab.AllUpAsync();
        Assert.Equal(epoch, (await Cluster.RoleAsync(A, "orders")).Text("epoch"));

        var withoutLeash = await HoldStillAsync("20s");
        A.Send(Assert.Single(A.Find(ProductProcess.Leash)), Signal.Kill);
        Assert.NotEqual(0, (await withoutLeash).ExitCode);
        await lab.AllUpAsync();
        var now = await lab.OnlineAsync("orders");
        await RequireWritingAsync(now);

        if (now != A) await Cluster.CommandAsync(B, "role", "move", "orders", "--to", "a", "--wait");
        var moved = await HoldStillAsync("20s");
        await Cluster.CommandAsync(A, "role", "move", "orders", "--to", "b", "--wait");
        Assert.NotEqual(0, (await moved).ExitCode);
        await RequireWritingAsync(B);
        await RequireNothingLeftAsync();
        await Cluster.CommandAsync(A, "role", "stop", "orders", "--wait");
        await A.ShellAsync("e2fsck -fn /dev/shared/orders");
    }

    /// <summary>Begins a rehearsal, and returns its end to wait for when the owner's writer waits.</summary>
    private async Task<Task<CommandResult>> HoldStillAsync(string limit)
    {
        await RequireWritingAsync(A);
        var rehearsal = Cluster.TryCommandAsync(B, "rehearse", "orders", "--on", "b", "--freeze", limit);
        await lab.UntilAsync(() => rehearsal.IsCompleted || A.FindRole("orders").Any(IsWaiting), "the disk is held still");
        Assert.False(rehearsal.IsCompleted, rehearsal.IsCompleted ? (await rehearsal).Output : "");
        return rehearsal;
    }

    // Itself: the leash's own processes name it in their arguments too. It starts no others, which for a moment would look like it.
    private static bool IsBeat(string[] arguments) => arguments is ["/usr/bin/perl", "-e", var script] && script.Contains("beats/beat", StringComparison.Ordinal);

    private static bool IsWaiting(int process)
    {
        try
        {
            return File.ReadAllText($"/proc/{process}/wchan").StartsWith("percpu_rwsem", StringComparison.Ordinal);
        }
        catch (IOException)
        {
            return false; // The role's probes exit at any time.
        }
    }

    private async Task RequireWritingAsync(LabHost host)
    {
        var before = await host.RunAsync(["stat", "-c", "%s", $"{Target}/beats/beat"], ClusterFixture.Limit);
        await lab.UntilAsync(async () => (await host.RunAsync(["stat", "-c", "%s", $"{Target}/beats/beat"], ClusterFixture.Limit)).Output != before.Output, "the service writes");
    }

    /// <summary>Brings a database online on the shared disk; the first time it is made.</summary>
    private async Task StartDatabaseAsync()
    {
        await Cluster.ApplyAsync(A, Orders(database: false));
        await lab.OnlineAsync("orders", A);
        var postgres = Directory.EnumerateDirectories("/usr/lib/postgresql").Order(StringComparer.Ordinal).Last();
        await A.ShellAsync($"""
            test ! -e {Target}/postgres || exit 0
            install -d -o postgres -g postgres -m 700 {Target}/postgres
            setpriv --reuid=postgres --regid=postgres --init-groups {postgres}/bin/initdb -D {Target}/postgres -A trust -U postgres --no-locale -E UTF8 --wal-segsize=1 >/dev/null
            """);
        await Cluster.ApplyAsync(A, Orders(database: true, postgres));
        await lab.OnlineAsync("orders", A);
    }

    private async Task<string> SqlAsync(string sql) => (await A.ShellAsync($"psql -h 127.0.0.1 -U postgres -qAtc \"{sql}\"")).Trim();

    private static string Orders(bool database, string postgres = "") => $$"""
        roles:
          orders:
            preferred-owners: [a]
            resources:
              data: { type: disk, device: /dev/shared/orders, target: {{Target}}, fence: lease }
        {{(database ? $$"""
              db:
                type: process
                command: [{{postgres}}/bin/postgres, -D, {{Target}}/postgres, -c, "listen_addresses=127.0.0.1", -c, "unix_socket_directories="]
                user: postgres
                stop-signal: INT
                depends-on: [data]
                probes:
                  - { tcp: "127.0.0.1:5432" }
        """ : "")}}
        """;

    private async Task<JsonElement> RehearseAsync(string role, int exitCode, params string[] options)
    {
        var ran = await Cluster.TryCommandAsync(A, ["rehearse", role, "--on", "b", "--json", .. options]);
        Assert.True(ran.ExitCode == exitCode, ran.Output);
        return JsonDocument.Parse(ran.Output).RootElement.Clone();
    }

    private async Task RequireNothingLeftAsync()
    {
        Assert.Empty(B.Find(arguments => arguments.Contains("rehearsal") || arguments.Any(argument => argument.Contains("echo.pl", StringComparison.Ordinal))));
        Assert.DoesNotContain("rehearsal", await B.ShellAsync("cat /proc/mounts"), StringComparison.Ordinal);
    }
}
