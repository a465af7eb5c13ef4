using Holdfast.Agent.Deployment;
using Holdfast.Contracts.Deployment;

namespace Holdfast.Agent.Tests.Deployment;

[Tier(Tier.Quick), Area(Area.Membership)]
public sealed class HostChecksTests
{
    private const string Healthy = """
        system=Linux x86_64
        name=B.example.com
        systemd=yes
        free-release=9000000
        free-state=9000000
        address=10.0.0.12
        address=192.168.0.12
        source=10.0.0.12
        listening=22
        """;

    private static readonly DeployCluster Cluster = new(
        "office",
        "1.0.0+abc",
        "/release",
        "10.0.0.11",
        7443,
        UsesEtcd: true,
        NeedsVoter: true,
        [new("a", "10.0.0.11", HasLease: true, Votes: true)],
        EtcdVersion: "3.5"
    );

    [Fact]
    public void A_healthy_host_joins_under_its_name_at_the_address_that_reaches_the_cluster()
    {
        var plan = Plan(new(Healthy));

        Assert.Equal((true, "b", "10.0.0.12", true), (plan.Ready, plan.Node, plan.Address, plan.Voter));
        Assert.All(plan.Checks, check => Assert.Equal(HostCheckResult.Ok, check.Result));
    }

    [Theory]
    [InlineData("architecture", "system=Linux aarch64")]
    [InlineData("packages", "missing=libssl.so.3")]
    [InlineData("packages", "etcd-version=3.4.23-4+b4")]
    [InlineData("installation", "unfinished=yes")]
    [InlineData("installation", "noexec=yes")]
    [InlineData("installation", "installed=")]
    [InlineData("installation", """installed={"version":"1.0.0","commit":"def"}""")]
    [InlineData("membership", "member=yes")]
    [InlineData("membership", "data=yes")]
    [InlineData("space", "free-release=300000")]
    [InlineData("space", "free-state=1000")]
    [InlineData("name", "name=a")]
    [InlineData("name", "name=--client x")]
    [InlineData("address", "source=10.0.0.99")]
    [InlineData("address", "source=10.0.0.11\naddress=10.0.0.11")]
    [InlineData("ports", "listening=2380")]
    [InlineData("ports", "etcd-service=yes")]
    public void Each_problem_fails_its_check(string check, string fact) =>
        AssertFails(check, new($"{fact}\n{Healthy}"));

    [Fact]
    public void A_host_needs_systemd_a_correct_clock_and_a_route_to_the_cluster()
    {
        AssertFails("systemd", new(Healthy.Replace("systemd=yes", "", StringComparison.Ordinal)));
        AssertFails("clock", new(Healthy) { ClockAhead = TimeSpan.FromMinutes(-2) });
        AssertFails("network", new(Healthy) { Unreachable = ["10.0.0.11:7443"] });
    }

    [Fact]
    public void Only_a_voter_needs_etcd_and_its_ports()
    {
        var host = new HostFacts($"{Healthy}\napt=yes\nmissing=etcd\nmissing=ip\nlistening=2379");
        var client = Plan(host, new(Client: true));

        Assert.Equal(["iproute2", "etcd-server"], Plan(host).Packages);
        Assert.Equal(["iproute2"], client.Packages);
        Assert.True(client.Ready);
    }

    [Fact]
    public void The_same_build_is_used_and_needs_no_space()
    {
        var plan = Plan(new("""installed={"version":"1.0.0","commit":"abc"}""" + $"\nfree-release=0\n{Healthy}"));

        Assert.True(plan.Ready);
        Assert.DoesNotContain(plan.Changes, change => change.StartsWith("Install", StringComparison.Ordinal));
    }

    [Fact]
    public void Only_a_client_may_use_an_installation_that_allows_sleep()
    {
        var host = new HostFacts("""installed={"version":"1.0.0","commit":"abc"}""" + $"\nsleeps=yes\n{Healthy}");

        AssertFails("installation", host);
        Assert.True(Plan(host, new(Client: true)).Ready);
    }

    [Theory]
    [InlineData("-oProxyCommand=x")]
    [InlineData("-F@host")]
    [InlineData("root@host;id")]
    [InlineData("$(id)@host")]
    [InlineData("root@host\n")]
    [InlineData("root@fe80::1%h")]
    [InlineData("root:secret@host")]
    [InlineData("root@")]
    public void A_target_cannot_be_an_option_or_shell_code(string text)
    {
        var error = Assert.Throws<HoldfastException>(() => SshTarget.Parse(text, null));

        Assert.Equal("deploy.target-invalid", error.Code);
        Assert.DoesNotContain("secret", error.Message);
    }

    [Fact]
    public void A_target_may_have_a_domain_user_and_an_ipv6_address() =>
        Assert.Equal(
            ["-l", "ann@corp", "-p", "2222", "--", "fd00::5"],
            SshTarget.Parse("ann@corp@[fd00::5]", 2222).Arguments
        );

    private static DeployPlan Plan(HostFacts host, DeployRequest? request = null) =>
        new HostChecks(Cluster, request ?? new(), host, releaseBytes: 200 << 20).Plan();

    private static void AssertFails(string name, HostFacts host)
    {
        var plan = Plan(host);

        Assert.False(plan.Ready);
        Assert.Equal(name, Assert.Single(plan.Checks, check => check.Result == HostCheckResult.Failed).Name);
    }
}
