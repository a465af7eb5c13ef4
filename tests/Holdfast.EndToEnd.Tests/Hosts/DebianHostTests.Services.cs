using Holdfast.EndToEnd.Tests.Guides;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Hosts;

/// <content>The resource type <c>service</c>, with Debian's own units and package scripts.</content>
public abstract partial class DebianHostTests
{
    private const string FetchPage = "curl -fs -m 2 http://10.0.0.100/";
    private const string CreateWebRole = "holdfast role create web --service nginx --address 10.0.0.100/24";
    private const string NginxInvocation = "systemctl show -P InvocationID nginx";

    private string PostgresVersion => Lab.Suite == "bookworm" ? "15" : "17";

    [RootFact]
    public async Task One_command_makes_an_installed_service_fail_over()
    {
        await OnAllAsync("systemctl enable --now nginx");
        (await A.RunAsync(CreateWebRole)).FailedWith("--yes");
        (await A.RunAsync($"holdfast role create web --service nginx --address {B.Address}/24 --yes")).FailedWith(
            "declaration.invalid"
        );
        Assert.Contains("nginx.service on a, b, c", await A.ShellAsync($"{CreateWebRole} --dry-run"));
        await OnAllAsync("systemctl is-active nginx");

        var steps = new Guide("highly-available-service.md").TakeSteps("A systemd service");
        Assert.Contains("tcp:127.0.0.1:80", await A.ShellAsync(steps[0]));
        var first = await Client.ShellAsync(FetchPage);
        await A.ShellAsync(steps[1]);

        Assert.NotEqual(first, await Client.ShellAsync(FetchPage));
        Assert.Single(await OnAllAsync("systemctl show -P ActiveState nginx"), "active");
        await A.ShellAsync(steps[2] + "holdfast diff -f web.yaml");
    }

    [RootFact]
    public async Task Deleting_the_role_enables_the_unit_only_where_it_was_enabled_and_stayed_a_possible_owner()
    {
        await Task.WhenAll(A.ShellAsync("systemctl enable nginx"), C.ShellAsync("systemctl enable nginx"));
        await A.ShellAsync("holdfast role create it --service nginx --preferred-owners a --yes --wait");
        await UntilGatedAsync(C, "nginx");
        await ApplyAsync(
            "roles: { it: { possible-owners: [a, b], resources: { service: { type: service, service: nginx } } } }"
        );
        await C.UntilAsync("test ! -e /etc/systemd/system/nginx.service.d");

        await DeleteRolesAsync();

        Assert.Equal(["enabled", "disabled", "disabled"], await OnAllAsync("systemctl is-enabled nginx || :"));
        await OnAllAsync("test ! -e /etc/systemd/system/nginx.service.d; ! systemctl is-active nginx");
    }

    [RootFact]
    public async Task A_copy_outside_the_role_is_refused_or_reported_until_the_role_is_deleted()
    {
        await A.ShellAsync($"{CreateWebRole} --preferred-owners a --wait");
        await UntilGatedAsync(B, "nginx");
        (await B.RunAsync("systemctl start nginx")).FailedWith("Assertion failed");

        // As on a node that already ran the service when it joined.
        await B.ShellAsync(
            """
            install -D /dev/null /run/holdfast-granted/nginx.service
            systemctl enable --now nginx
            rm /run/holdfast-granted/nginx.service
            """
        );
        await C.UntilAsync("holdfast alert list | grep 'service of role web'");
        await C.UntilAsync("holdfast cluster status | grep 'running on node b'");
        await FollowAdviceAsync(B, (await C.RunAsync("holdfast cluster status 2>&1")).Output);
        await C.UntilAsync("! holdfast cluster status | grep nginx");

        await DeleteRolesAsync();
        foreach (var host in Hosts)
            await host.UntilAsync("systemctl start nginx; systemctl stop nginx");
        await OnAllAsync("test ! -e /etc/systemd/system/nginx.service.d");
    }

    [RootFact]
    public async Task A_wrapper_is_refused_with_the_real_unit_whose_death_is_noticed()
    {
        var instance = $"postgresql@{PostgresVersion}-main.service";
        (await TryApplyAsync(ServiceRoleOnA("postgresql"))).FailedWith($"Use {instance} instead");
        await ApplyAsync(ServiceRoleOnA(instance));

        await A.ShellAsync($"kill -KILL $(systemctl show -P MainPID {instance} | tee killed)");

        await A.UntilAsync($"test $(systemctl show -P MainPID {instance}) != $(cat killed); pg_isready");
    }

    [RootFact]
    public async Task Reloading_systemd_and_restarting_the_network_restart_nothing()
    {
        await ApplyAsync(
            """
            roles:
              web:
                preferred-owners: [a]
                resources:
                  address: { type: ip-address, address: 10.0.0.100/24 }
                  server: { type: service, service: nginx, check-interval: 100ms, depends-on: [address] }
            """
        );
        var invocation = await A.ShellAsync(NginxInvocation);

        await A.ShellAsync(
            """
            for round in $(seq 20); do
              systemctl daemon-reexec
              systemctl daemon-reload
              systemctl reset-failed systemd-networkd
              systemctl restart systemd-networkd
            done
            """
        );

        await Client.UntilAsync(FetchPage);
        Assert.Equal(invocation, await A.ShellAsync(NginxInvocation));
    }

    [RootFact]
    public async Task A_reboot_stops_services_in_order_and_the_gate_survives_it()
    {
        await OnAllAsync(
            """
            cat >/etc/systemd/system/shop.service <<'END'
            [Service]
            ExecStart=/bin/sleep infinity
            ExecStop=/bin/sh -c 'sleep 2; redis-cli ping >/root/at-stop 2>&1'
            END
            printf '%s\n' [Unit] After=multi-user.target [Service] 'ExecStart=/bin/sleep infinity' \
              >/etc/systemd/system/late.service
            """
        );
        await ApplyAsync(
            """
            roles:
              shop:
                preferred-owners: [c, a]
                resources:
                  db: { type: service, service: redis-server }
                  app: { type: service, service: shop, depends-on: [db] }
                  late: { type: service, service: late }
            """
        );
        await UntilGatedAsync(C, "shop");
        await C.ShellAsync("systemctl enable redis-server");

        await C.RebootAsync();

        await C.ShellAsync("systemctl disable redis-server");
        Assert.Equal("inactive", await C.ShellAsync("systemctl show -P ActiveState redis-server"));
        Assert.Equal("PONG", await C.ShellAsync("cat at-stop"));
        Assert.DoesNotMatch("ordering cycle|not stopped gracefully", await C.ShellAsync("journalctl"));
        await A.UntilAsync("systemctl is-active shop");
    }

    [RootFact]
    public async Task Package_upgrades_on_the_owner_and_on_a_standby_cause_no_failure()
    {
        await ApplyAsync(
            $$"""
            roles:
              stack:
                preferred-owners: [a]
                resources:
                  web: { type: service, service: nginx, probes: [{ tcp: "127.0.0.1:80" }] }
                  cache: { type: service, service: redis-server, probes: [{ tcp: "127.0.0.1:6379" }] }
                  maria: { type: service, service: mariadb, probes: [{ tcp: "127.0.0.1:3306" }] }
                  pg: { type: service, service: postgresql@{{PostgresVersion}}-main }
            """
        );
        var upgrade =
            "apt-get install -y --reinstall libc6 nginx nginx-common redis-server mariadb-server "
            + $"postgresql-common postgresql-{PostgresVersion}";

        await Task.WhenAll(A.ShellAsync(upgrade), B.ShellAsync(upgrade));

        await A.UntilAsync("curl -fs localhost; redis-cli ping; mariadb -e 'SELECT 1'; pg_isready");
        var events = await A.ShellAsync("holdfast events --role stack --json");
        Assert.Contains("resource.upgrading", events);
        Assert.DoesNotContain("resource.failed", events);
        await B.ShellAsync("! pgrep -x 'nginx|mariadbd' && ! pgrep -x redis-server && ! pgrep -x postgres");
    }

    [RootFact]
    public async Task The_patch_procedure_keeps_the_service_on_another_node()
    {
        var guide = new Guide("maintenance.md");
        await A.ShellAsync($"{CreateWebRole} --preferred-owners b,a --wait");
        var steps = guide.TakeSteps("Patch the operating system");

        await B.ShellAsync(steps[0]);
        await Client.UntilAsync($"test $({FetchPage}) = a");
        var invocation = await A.ShellAsync(NginxInvocation);
        await B.ShellAsync(steps[1]);
        await B.ShellAsync(steps[2]);
        await B.ShellAsync("apt-get install -y unattended-upgrades\n" + guide.Take("Unattended upgrades"));

        Assert.Equal(invocation, await A.ShellAsync(NginxInvocation));
    }

    [RootFact]
    public async Task Removing_the_package_gives_the_unit_back()
    {
        await C.ShellAsync($"systemctl enable nginx; {CreateWebRole} --preferred-owners c --yes --wait");
        await UntilGatedAsync(C, "nginx");
        try
        {
            await C.ShellAsync("systemctl stop holdfast; dpkg --remove holdfast");

            await C.ShellAsync("! systemctl cat nginx | grep -i holdfast");
            await C.ShellAsync("systemctl is-enabled nginx; systemctl start nginx; systemctl stop nginx");
        }
        finally
        {
            await C.ShellAsync("dpkg --install holdfast.deb");
        }
    }

    private static string ServiceRoleOnA(string service) =>
        $$"""roles: { it: { possible-owners: [a], resources: { it: { type: service, service: {{service}} } } } }""";

    private static Task UntilGatedAsync(DebianHost host, string service) =>
        host.UntilAsync($"systemctl show -P Before {service} | grep holdfast-roles");
}
