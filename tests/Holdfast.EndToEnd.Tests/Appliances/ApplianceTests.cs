using System.Text.RegularExpressions;
using Holdfast.EndToEnd.Tests.Labs;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Appliances;

/// <summary>A cluster of one node that reads the system's certificates, and a host s that belongs to none.</summary>
public sealed class NodeAndAppliance() : ClusterFixture(["a"], spares: ["s"], profile: "wan")
{
    protected override IReadOnlyList<string> Variables => ["SSL_CERT_FILE=/etc/ssl/certs/ca-certificates.crt"];

    protected override Task PrepareAsync()
    {
        Management = "10.77.0.200/24";
        return Task.CompletedTask;
    }
}

[Tier(Tier.Lab), Area(Area.Disaster)]
public sealed class ApplianceTests(NodeAndAppliance lab) : IClassFixture<NodeAndAppliance>
{
    private const string Secrets = "/srv/holdfast-appliance/secrets";

    private const string Seed = """
        mkdir /srv/seeded
        echo first >/srv/seeded/file
        echo seed-password >/srv/password
        echo other-password >/srv/wrong
        export HOLDFAST_VAULT=/srv/seed HOLDFAST_PASSWORD_FILE=/srv/password
        holdfast vault init
        holdfast backup /srv/wrong
        ls /srv/seed/snapshots >/srv/damaged
        lost=$(find /srv/seed/data -type f)
        holdfast backup /srv/seeded
        rm $lost
        """;

    private const string Policy = """
        kind: Policy
        name: gold
        user: root
        items: [{ directory: /srv/data, node: a }]
        vaults: [appliance]
        schedule: on-demand
        """;

    [ClusterFact]
    public async Task A_cluster_that_follows_the_printed_steps_backs_up_to_a_seeded_appliance_and_cannot_delete()
    {
        var (node, appliance) = (lab["a"], lab.Spare);
        string[] init = ["appliance", "init", "office", "--address", appliance.Address, "--from", "/srv/seed"];
        await appliance.ShellAsync(Seed);
        await lab.Cluster.RefusedAsync(node, 4, "appliance.in-cluster", init);
        await lab.Cluster.RefusedAsync(appliance, 2, "usage.password-missing", init);
        await lab.Cluster.RefusedAsync(appliance, 6, "vault.wrong-password", [.. init, "--password-file=/srv/wrong"]);
        await lab.Cluster.RefusedAsync(appliance, 3, "appliance.not-set-up", "appliance", "status");
        await appliance.ShellAsync("test ! -e /srv/holdfast-appliance; test ! -e /var/lib/holdfast/node.json");

        // The seed's older snapshot is damaged. That fails the command, but only after the setup is complete.
        var printed = await lab.Cluster.RefusedAsync(
            appliance,
            3,
            "vault.file-missing",
            [.. init, "--password-file=/srv/password", "--keep-within=90d"]
        );
        await appliance.ShellAsync(
            "holdfast vault forget $(cat /srv/damaged) --vault /srv/seed --password-file /srv/password"
        );
        var login = (await appliance.ShellAsync($"cat {Secrets}/office.login")).Trim();
        Assert.DoesNotContain(login, printed, StringComparison.Ordinal);
        Assert.DoesNotContain("seed-password", printed, StringComparison.Ordinal);
        await node.ShellAsync(Regex.Match(printed, "(?s)cat >.*update-ca-certificates").Value);
        await lab.OnlineAsync("management");
        var register = Regex.Match(printed, "holdfast vault set .*").Value;
        await lab.UntilAsync(async () => await lab.Cluster.TryQueryAsync(node, "vault", "list") is not null, "REST");
        await node.ShellAsync($"printf '%s\\n' {login} seed-password | {register}");
        await node.ShellAsync("mkdir /srv/data; echo second >/srv/data/file");
        await lab.Cluster.ApplyAsync(node, Policy);

        // Running it again keeps the certificate, the login and the password that the cluster now uses.
        var secrets = await appliance.ShellAsync($"cat {Secrets}/*");
        var again = await lab.Cluster.CommandAsync(appliance, init);
        await lab.Cluster.RefusedAsync(appliance, 4, "appliance.differs", [.. init, "--port=8001"]);
        await lab.Cluster.RefusedAsync(
            appliance,
            6,
            "vault.wrong-password",
            [.. init[..3], "--password-file=/srv/wrong"]
        );
        Assert.Equal(secrets, await appliance.ShellAsync($"cat {Secrets}/*"));
        Assert.Contains("one-time password", printed, StringComparison.Ordinal);
        Assert.DoesNotContain("one-time password", again, StringComparison.Ordinal);

        await lab.UntilAsync(async () => (await lab.Cluster.SeeAsync(node, "jobs")).GetArrayLength() > 1, "the jobs");
        var jobs = (await lab.Cluster.QueryAsync(node, "job", "list")).EnumerateArray();
        var job = Assert.Single(jobs, each => each.Text("kind") == "backup").Text("name");
        await lab.Cluster.CommandAsync(node, "job", "run", job, "--wait");
        var forget = await lab.Cluster.TryCommandAsync(node, "vault", "forget", "latest", "--vault", "appliance");
        await lab.Cluster.CommandAsync(appliance, "job", "run", "office-retention", "--wait");

        Assert.Contains("[vault.read-only]", forget.Output, StringComparison.Ordinal);
        var status = await lab.Cluster.QueryAsync(appliance, "appliance", "status");
        Assert.Equal(2, Assert.Single(status.GetProperty("vaults").EnumerateArray()).Number("snapshots"));
        await node.ShellAsync($"curl --silent --fail --insecure {status.Text("console")}/health/leader");
        await node.PowerOffAsync();
        var restored = await appliance.ShellAsync(
            """
            holdfast dump --vault office --path /srv/seeded latest /srv/seeded/file
            holdfast dump --vault office --path /srv/data latest /srv/data/file
            """
        );
        Assert.Equal("first\nsecond\n", restored);
    }

    [ClusterFact]
    public async Task The_steps_of_a_drill_are_refused_outside_its_namespaces()
    {
        await lab.Spare.ShellAsync("ip link add drill0 type bridge");

        await lab.Cluster.RefusedAsync(lab.Spare, 4, "drill.not-isolated", "recover", "run-drill", "/srv/drill");
    }
}
