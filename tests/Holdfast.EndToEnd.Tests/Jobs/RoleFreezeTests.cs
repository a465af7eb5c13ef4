using System.Globalization;
using Holdfast.EndToEnd.Tests.Labs;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Jobs;

[Tier(Tier.Lab), Area(Area.Jobs)]
public sealed class RoleFreezeTests(RoleFreezeTests.NodeWithTwoDisks lab)
    : IClassFixture<RoleFreezeTests.NodeWithTwoDisks>
{
    private const string Vault = "--vault /opt/beats/vault --password-file /opt/beats/key";

    private const string Declaration = """
        roles:
          db:
            resources:
              data: { type: disk, device: /dev/shared/data, target: /srv/data, fence: lease }
              wal: { type: disk, device: /dev/shared/wal, target: /srv/wal, fence: lease }
              writer:
                type: process
                user: root
                depends-on: [data, wal]
                command: [/bin/sh, -c, "while :; do echo >>/srv/wal/records; echo >>/srv/data/records; sleep 0.001; done"]
        ---
        kind: Job
        name: nightly
        run: backup
        user: root
        placement: { with: db }
        vault: /opt/beats/vault
        password-file: /opt/beats/key
        paths: [/srv/data, /srv/wal]
        consistency: crash
        retries: { back-off: 1s }
        """;

    [ClusterFact]
    public async Task A_role_that_writes_to_two_btrfs_disks_is_backed_up_at_one_instant()
    {
        var a = lab["a"];
        await a.ShellAsync(
            "for disk in data wal; do mkfs.btrfs -q -f /dev/shared/$disk; done; "
                + $"echo secret >/opt/beats/key; holdfast vault init {Vault}"
        );
        await lab.Cluster.ApplyAsync(a, Declaration);
        await lab.OnlineAsync("db");
        await lab.OnlineAsync("nightly");

        await lab.Cluster.CommandAsync(a, "job", "run", "nightly", "--wait");

        var (wal, data) = (await CountAsync("wal"), await CountAsync("data"));
        Assert.True(data > 0);
        Assert.InRange(wal - data, 0, 1);
        Assert.Matches("\"db/wal\": *\"/dev/shared/wal\"", await a.ShellAsync($"holdfast snapshots --json {Vault}"));

        async Task<int> CountAsync(string disk) =>
            int.Parse(
                await a.ShellAsync($"holdfast dump latest /srv/{disk}/records {Vault} | wc -l"),
                CultureInfo.InvariantCulture
            );
    }

    public sealed class NodeWithTwoDisks() : ClusterFixture(["a"], profile: "wan")
    {
        protected override async Task PrepareAsync()
        {
            await Lab.AddSharedDiskAsync("data", 128 << 20);
            await Lab.AddSharedDiskAsync("wal", 128 << 20);
        }
    }
}
