using Holdfast.Agent.Declarations;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Resources;
using Holdfast.Agent.Resources.Services;
using Holdfast.Agent.Services;
using Holdfast.Linux.Processes;

namespace Holdfast.Agent.Tests.Resources;

[Tier(Tier.Quick), Area(Area.Resources)]
public sealed class ServiceRulesTests
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(30);
    private static readonly ServiceUnit Running = Unit("ActiveState=active", "SubState=running", "InvocationID=1");
    private static readonly ServiceUnit Stopped = Unit("ActiveState=inactive", "Result=success");

    private readonly SkippingTime _time = new();
    private readonly ServiceHealth _health;

    public ServiceRulesTests() => _health = new(_time, StartTimeout);

    [Theory]
    [InlineData("oneshot", "/bin/true", true)]
    [InlineData("simple", "/usr/bin/docker run shop", true)]
    [InlineData("oneshot", "/bin/sh -c cd /srv ; /usr/bin/docker compose up -d", true)]
    [InlineData("notify", "/usr/bin/podman run shop", true)]
    [InlineData("notify", "/usr/bin/podman run --cgroups=split shop", false)]
    [InlineData("simple", "/usr/bin/registry --root /srv/docker", false)]
    [InlineData("oneshot", "/usr/sbin/exportfs -r", false)]
    public void A_unit_whose_work_runs_elsewhere_is_unsuitable(string type, string command, bool isUnsuitable) =>
        Assert.Equal(isUnsuitable, ServiceRules.WhyUnsuitable(Starting(type, command)) is not null);

    [Fact]
    public void An_existing_role_with_a_wrapper_is_accepted_and_reported()
    {
        const string yaml = "roles: { r: { resources: { it: { type: service, service: x } } } }";
        var role = DeclarationReader.Read(yaml, "f", null).Roles.Single();
        var wrapper = Starting("oneshot", "/bin/true") with { Instances = ["x@1.service"] };
        var context = new NodeCheckContext(new("a"), [], LonelyPeers.Instance);

        Assert.NotNull(ServiceResourceType.WhyRefused("x.service", wrapper, role, context));
        Assert.Null(ServiceResourceType.WhyRefused("x.service", wrapper, role, context with { Present = role }));
        Assert.Equal("Use x@1.service instead.", Assert.Single(ServiceRules.FindProblems(wrapper, "a")).Hint);
    }

    [Fact]
    public void A_main_process_in_another_control_group_is_reported() =>
        Assert.Single(ServiceRules.FindProblems(new(Running) { IsGranted = true, MainProcessIsOutside = true }, "a"));

    [Fact]
    public async Task A_stop_during_an_upgrade_is_excused_for_a_limited_time()
    {
        Assert.NotNull(_health.Observe(Stopped, isInstalling: false));
        Assert.Null(_health.Observe(Stopped, isInstalling: true));
        await Task.Delay(ServiceHealth.UpgradeLimit, _time);
        Assert.NotNull(_health.Observe(Stopped, isInstalling: true));
    }

    [Fact]
    public void A_crash_during_an_upgrade_is_a_failure() =>
        Assert.NotNull(_health.Observe(Unit("ActiveState=failed", "Result=signal"), isInstalling: true));

    [Fact]
    public async Task Probes_may_fail_for_the_start_timeout_after_an_upgrade_has_restarted_the_unit()
    {
        _health.Observe(Running, isInstalling: true);
        Assert.False(_health.IsUpgrading);
        _health.Observe(Unit("ActiveState=active", "InvocationID=2"), isInstalling: true);
        Assert.True(_health.IsUpgrading);
        await Task.Delay(StartTimeout, _time);
        Assert.False(_health.IsUpgrading);
    }

    [Fact]
    public void An_init_script_fails_when_the_daemon_that_it_had_is_gone()
    {
        var exited = Unit("Type=forking", "ActiveState=active", "SubState=exited");

        Assert.Null(_health.Observe(exited, isInstalling: false));
        _health.Observe(Running, isInstalling: false);
        Assert.NotNull(_health.Observe(exited, isInstalling: false));
    }

    [Theory]
    [InlineData("[::]:80 0.0.0.0:443 0.0.0.0:80", "", "127.0.0.1:80")]
    [InlineData("0.0.0.0:80 0.0.0.0:443", "0.0.0.0:443", "127.0.0.1:443")]
    [InlineData("[::]:80", "[::1]:80", "[::1]:80")]
    [InlineData("10.0.0.11:80", "0.0.0.0:80", null)]
    [InlineData("", "", null)]
    public void The_proposed_probe_passes_on_every_node_that_runs_the_service(string a, string b, string? probe)
    {
        Assert.Equal(probe, ServiceProposal.Of([("a", Listening(a)), ("b", Listening(b))]).Probe);

        static PeerService Listening(string sockets) =>
            new("x.service", [], sockets.Split(' ', StringSplitOptions.RemoveEmptyEntries));
    }

    [Fact]
    public void A_service_that_listens_only_on_loopback_gets_a_warning() =>
        Assert.Contains(
            "only on 127.0.0.1:5432",
            Assert.Single(ServiceProposal.Of([("a", new("x.service", [], ["127.0.0.1:5432"]))]).Notes)
        );

    [Fact]
    public void A_PID_file_does_not_name_a_process_that_is_younger_than_it()
    {
        using var directory = new TempDirectory();
        var path = Path.Join(directory.Path, "pid");
        Assert.Null(PidFile.FindProcess(path));

        File.WriteAllText(path, $"{Environment.ProcessId}\n");
        Assert.Equal(Environment.ProcessId, PidFile.FindProcess(path));

        File.SetLastWriteTimeUtc(path, DateTime.UnixEpoch);
        Assert.Null(PidFile.FindProcess(path));
    }

    private static ServiceUnit Unit(params string[] lines) => new(string.Join('\n', ["Id=x.service", .. lines]));

    private static ServiceFacts Starting(string type, string command) =>
        new(Unit($"Type={type}", $"ExecStart={{ path=x ; argv[]={command} ; ignore_errors=no ; pid=0 }}"));
}
