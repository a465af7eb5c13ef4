using Xunit;

namespace Holdfast.EndToEnd.Tests.Hosts;

/// <content>Nodes that differ, and services that would not serve their clients.</content>
public abstract partial class DebianHostTests
{
    private const string Status = "holdfast cluster status 2>&1 | tr -s ' \\n' ' '";
    private const string ClusterCnf = "/etc/mysql/mariadb.conf.d/90-cluster.cnf";

    [RootFact]
    public async Task A_difference_is_named_until_it_is_accepted_and_blocks_no_move()
    {
        const string File = "/etc/nginx/conf.d/extra.conf";
        const string Named = $"{File} (only on b)";
        await B.ShellAsync($"echo 'server_tokens_typo off; # swordfish' >{File}");
        try
        {
            var created = await A.ShellAsync($"{CreateWebRole} --preferred-owners a,b --wait 2>&1 | tr -s ' \\n' ' '");
            Assert.Single(created.Split(Named).Skip(1));
            var broken = await A.RunAsync("holdfast rehearse web --on b --json");
            Assert.Equal(4, broken.ExitCode);
            Assert.Contains("unknown directive", broken.Output);
            Assert.Contains("not tested", await A.ShellAsync("holdfast rehearse web --on c"));

            await B.ShellAsync($"echo '# swordfish' >{File}");
            var differing = await A.RunAsync("holdfast rehearse web --on b --json");
            Assert.Equal(4, differing.ExitCode);
            Assert.Matches("\"verdict\": *\"differs\"", differing.Output);
            await C.UntilAsync($"{Status} | grep -F '{Named}'");
            var forecasts = await C.ShellAsync("holdfast what-if --down a --json; holdfast can-i-reboot a --json");
            Assert.Equal(2, forecasts.Split(Named).Length - 1);
            await OnAllAsync("! grep -r swordfish /var/lib/holdfast /var/log");
            await A.ShellAsync("holdfast role move web --to b --wait");

            await ApplyAsync(
                $$"""
                roles:
                  web: { resources: { service: { type: service, service: nginx, accept-differences: {{File}} } } }
                """
            );
            await C.UntilAsync($"! {Status} | grep differs");
            await A.ShellAsync("holdfast role delete web --yes --wait");
            await OnAllAsync("systemctl start nginx; systemctl stop nginx");
        }
        finally
        {
            await B.ShellAsync($"rm {File}");
        }
    }

    [RootFact]
    public async Task A_database_does_not_come_online_beside_its_disk()
    {
        await A.ShellAsync(
            """
            mkfs.ext4 -qF /dev/sdb
            mount --mkdir /dev/sdb /srv/db
            cp -a /var/lib/mysql /srv/db
            umount /srv/db
            """
        );
        await B.ShellAsync($"printf '[mysqld]\\ndatadir=/srv/db/mysql\\n' >{ClusterCnf}");
        try
        {
            var applied = await TryApplyAsync(
                """
                roles:
                  db:
                    preferred-owners: [b]
                    possible-owners: [a, b]
                    resources:
                      data: { type: disk, device: /dev/sdb, target: /srv/db }
                      server: { type: service, service: mariadb, depends-on: [data] }
                """
            );
            Assert.Contains(ClusterCnf, applied.Errors);
            await B.ShellAsync("mariadb -e 'CREATE DATABASE orders'");
            Assert.Contains("test of mariadbd passed", (await A.RunAsync("holdfast rehearse db --json")).Output);

            (await A.RunAsync("holdfast role move db --to a --wait")).FailedWith("role.elsewhere");

            await B.ShellAsync("mariadb orders -e 'SELECT 1'");
            await A.ShellAsync("! pgrep mariadbd");
            Assert.Contains("on node a it writes to /var/lib/mysql", await C.ShellAsync(Status));

            await A.ShellAsync($"printf '[mysqld]\\ndatadir=/srv/db/mysql\\n' >{ClusterCnf}");
            await A.ShellAsync("holdfast role move db --to a --wait; mariadb orders -e 'SELECT 1'");
            await C.UntilAsync($"! {Status} | grep 'writes to'");
        }
        finally
        {
            await DeleteRolesAsync();
            await OnAllAsync($"rm -f {ClusterCnf}");
        }
    }

    [RootFact]
    public async Task MariaDb_gets_a_quiet_probe_and_keeps_its_warning_while_it_listens_on_loopback()
    {
        await A.ShellAsync("systemctl start mariadb");

        var created = await A.ShellAsync(
            "holdfast role create db --service mariadb --address 10.0.0.100/24 --possible-owners a --yes --wait"
        );

        Assert.Contains("mariadb-admin", created);
        await C.UntilAsync($"{Status} | grep 'cannot reach it at 10.0.0.100'");
        Assert.DoesNotMatch(
            "Aborted connection|Access denied",
            await A.ShellAsync("journalctl _SYSTEMD_INVOCATION_ID=$(systemctl show -P InvocationID mariadb)")
        );
    }
}
