using System.Text.RegularExpressions;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Hosts;

/// <content>The advice in errors and warnings about services.</content>
public abstract partial class DebianHostTests
{
    [RootTheory]
    [InlineData("nginx", "systemctl mask nginx")]
    [InlineData("nginx", "systemctl enable --now nginx")]
    [InlineData("nginx", "systemctl start nginx")]
    [InlineData("mariadb", "systemctl enable --now mariadb.socket")]
    public async Task The_command_in_a_refusal_removes_its_cause(string service, string cause)
    {
        await A.ShellAsync(cause);
        var refusal = await TryApplyAsync(ServiceRoleOnA(service));
        refusal.FailedWith("declaration.invalid");

        await FollowAdviceAsync(A, refusal.Errors);

        await A.ShellAsync("holdfast apply -f roles.yaml --dry-run");
    }

    [RootTheory]
    [InlineData("mariadb.socket", "mariadb.service")]
    [InlineData("multi-user.target", "holdfast.service")]
    public async Task The_refusal_of_another_kind_of_unit_leads_to_its_services(string unit, string service) =>
        Assert.Contains(service, await FollowAdviceAsync(A, (await TryApplyAsync(ServiceRoleOnA(unit))).Errors));

    [RootFact]
    public async Task The_refusal_of_an_alias_names_the_unit_that_outlasts_disabling()
    {
        await A.ShellAsync("systemctl enable redis-server");
        (await TryApplyAsync(ServiceRoleOnA("redis"))).FailedWith("Use redis-server.service instead");
        await FollowAdviceAsync(A, (await TryApplyAsync(ServiceRoleOnA("redis-server.service"))).Errors);

        await ApplyAsync(ServiceRoleOnA("redis-server.service"));
    }

    [RootFact]
    public async Task The_errors_of_a_faulty_unit_lead_to_one_that_works()
    {
        (await TryUnitAsync("User=nobody")).FailedWith("systemctl status own.service");
        Assert.Contains("no ExecStart=", (await A.RunAsync("systemctl status own.service")).Output);
        (await TryUnitAsync("ExecStart=systemd-run --wait sleep infinity")).FailedWith("runs the server itself");
        await WriteUnitAsync("own.service", "[Service]\nType=exec\nExecStart=/bin/absent");
        await A.ShellAsync("holdfast apply -f roles.yaml");
        await A.UntilAsync("holdfast events | grep 'own.service failed because the control process exited'");
        await A.ShellAsync("journalctl -u own.service | grep /bin/absent");
        await DeleteRolesAsync();

        (await TryUnitAsync("ExecStart=sleep infinity\nUser=nobody")).Succeeded();

        async Task<ProcessResult> TryUnitAsync(string settings)
        {
            await WriteUnitAsync("own.service", $"[Service]\n{settings}");
            return await TryApplyAsync(ServiceRoleOnA("own"));
        }
    }

    [RootFact]
    public async Task A_service_can_join_another_role_once_it_has_left_the_first()
    {
        const string create = "holdfast role create second --service nginx --wait";
        await ApplyAsync(ServiceRoleOnA("nginx"));
        (await A.RunAsync(create)).FailedWith("remove it from that role first");

        await ApplyAsync("roles: { it: { resources: { address: { type: ip-address, address: 10.0.0.100/24 } } } }");

        await A.UntilAsync(create);
    }

    [RootFact]
    public async Task The_advice_in_warnings_ends_them_without_restarting_the_service()
    {
        const string dropIns = "/etc/systemd/system/report.service.d";
        const string service = "[Service]\nExecStart=sleep infinity";
        await WriteUnitAsync("report.service", $"[Unit]\nAfter=multi-user.target\n{service}");
        await WriteUnitAsync("report.timer", "[Timer]\nOnActiveSec=1d\n[Install]\nWantedBy=timers.target");
        await A.ShellAsync($"mount --mkdir -t tmpfs -o ro none {dropIns}");
        await ApplyAsync(ServiceRoleOnA("report"));
        var process = await A.ShellAsync("systemctl enable --now report.timer; systemctl show -P MainPID report");
        await A.UntilAsync("holdfast cluster status | grep 'report.timer activates'");
        var status = (await A.RunAsync("holdfast cluster status")).Output;

        await A.ShellAsync($"umount {dropIns}");
        Assert.Contains("Make /etc/systemd/system writable", status);
        await FollowAdviceAsync(A, status);
        await A.UntilAsync("holdfast events | grep 'report.service has After=multi-user.target'");
        await WriteUnitAsync("report.service", service);

        await UntilGatedAsync(A, "report");
        await A.UntilAsync("! holdfast cluster status | grep report.service");
        Assert.Equal(process, await A.ShellAsync("systemctl show -P MainPID report"));
    }

    [RootFact]
    public async Task A_server_that_was_started_without_systemd_is_reported_with_its_process()
    {
        await A.ShellAsync($"holdfast role create pg --service postgresql@{PostgresVersion}-main --preferred-owners a");
        await B.ShellAsync($"cd /; runuser -u postgres -- pg_ctlcluster {PostgresVersion} main start &>/dev/null");
        await A.UntilAsync("holdfast cluster status | grep 'on node b outside systemd'");

        await B.ShellAsync("$(holdfast cluster status | grep -o 'kill [0-9]*')");

        await B.UntilAsync("! pgrep -x postgres && ! holdfast cluster status | grep 'outside systemd'");
    }

    private Task<string> WriteUnitAsync(string name, string text) =>
        A.ShellAsync($"echo '{text}' >/etc/systemd/system/{name}; systemctl daemon-reload");

    private static Task<string> FollowAdviceAsync(DebianHost host, string message)
    {
        var commands = AdvisedCommand().Matches(message);
        Assert.True(commands.Count > 0, message);
        return host.ShellAsync(string.Join('\n', commands.Select(command => command.Value)));
    }

    [GeneratedRegex(@"(?<=: )systemctl [\w@ .-]*?\.(service|socket|target|timer)( \S+\.service)?")]
    private static partial Regex AdvisedCommand();
}
