using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Hosts;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Upgrades;

/// <summary>What the release left open: a vault server without users, and files with the former default mode.</summary>
internal sealed class AccessWorkload(ClusterFixture lab)
{
    private const string Declaration = """
        roles:
          open:
            possible-owners: [b]
            resources:
              settings: { type: files, files: { /etc/open.conf: a } }
              vaults: { type: vault-server, path: /tmp, address: 127.0.0.1, user: root, depends-on: [settings] }
        """;

    private LabHost Host => lab["b"];

    public async Task StartAsync()
    {
        await Host.ShellAsync("mkdir /tmp/shop; echo vault >/tmp/shop/config");
        await lab.Cluster.ApplyAsync(Host, Declaration);
        await lab.OnlineAsync("open");
    }

    /// <summary>Finishes the upgrade, which needs a decision and must restart nothing.</summary>
    public async Task FinishUpgradeAsync()
    {
        await lab.OnlineAsync("open");
        var before = await ObserveAsync();
        Assert.StartsWith("vault\n644\n", before);

        Assert.Contains("open/vaults", await lab.Cluster.CommandAsync(Host, "cluster", "upgrade", "--check"));
        await lab.Cluster.RefusedAsync(Host, 4, "upgrade.access-undecided", "cluster", "upgrade", "--finish", "--yes");
        await UpgradeSteps.WalkAsync(lab["a"], "cluster", "upgrade", "--finish", "--keep-open", "open");
        await lab.Cluster.ApplyAsync(Host, Declaration);
        await lab.SettledAsync(Host);

        Assert.Contains("no-auth", await lab.Cluster.CommandAsync(Host, "export", "open"));
        Assert.Equal(before, await ObserveAsync());
    }

    private Task<string> ObserveAsync() =>
        Host.ShellAsync(
            """
            setpriv --reuid 4242 --regid 4242 --clear-groups curl -s http://127.0.0.1:8000/shop/config
            stat -c %a /etc/open.conf; pgrep -f 'holdfast [v]ault-server'
            """
        );
}
