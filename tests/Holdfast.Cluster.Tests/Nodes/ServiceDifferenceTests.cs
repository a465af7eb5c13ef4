using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Tests.Nodes;

[Tier(Tier.Quick), Area(Area.Resources)]
public sealed class ServiceDifferenceTests
{
    [Theory]
    [InlineData("/etc/x=1", "/etc/x=1", null)]
    [InlineData("/etc/x=1", "", "/etc/x (only on a)")]
    [InlineData("/etc/x=1", "/etc/x=2", "/etc/x (one version on a; another on b)")]
    [InlineData("account=db 101:101", "account=db 102:102", "account (db 101:101 on a; db 102:102 on b)")]
    [InlineData("package=db 1.0", "", "package (db 1.0 on a; missing on b)")]
    public void A_difference_names_the_part_and_the_nodes(string a, string b, string? expected) =>
        Assert.Equal(expected is null ? null : $"db.service differs between nodes: {expected}.", Compare(a, b));

    [Theory]
    [InlineData("/etc/db/id.cnf", false)]
    [InlineData("/etc/db", false)]
    [InlineData("/etc/d", true)]
    [InlineData("package", true)]
    public void Only_what_is_accepted_may_differ(string accepted, bool isReported) =>
        Assert.Equal(isReported, Compare("/etc/db/id.cnf=1", "/etc/db/id.cnf=2", accepted) is not null);

    [Theory]
    [InlineData("/usr/bin/docker compose up", "docker")]
    [InlineData("sh -c 'cd /srv && exec podman run --rm app'", "podman")]
    [InlineData("set -e\nvirsh \\\n  start guest", "virsh")]
    [InlineData("exec systemd-run --wait app", "systemd-run")]
    [InlineData("PODMAN=/usr/bin/podman\nexec \"${PODMAN}\" run app", "podman")]
    [InlineData("test -d /tmp || echo \"run systemctl start dbus\"", null)]
    [InlineData("podman run --cgroups=split app", null)]
    [InlineData("# docker run app\n./server", null)]
    [InlineData("docker ps; ./server start", null)]
    [InlineData("/usr/bin/monitor --watch containerd", null)]
    public void A_command_that_hands_its_work_to_a_daemon_is_recognized(string command, string? launcher) =>
        Assert.Equal(launcher, Launchers.FindIn(command));

    private static string? Compare(string a, string b, string accepted = "")
    {
        var service = new ResourceSpec { Name = new("server"), Type = "service" };
        var role = new RoleSpec
        {
            Name = new("db"),
            Resources =
            [
                service with
                {
                    Properties = service.Properties.Add(ServiceSetup.AcceptKey, PropertyValue.Of(accepted)),
                },
            ],
        };
        return ServiceProblem.Of(role, [(new("a"), Report(a)), (new("b"), Report(b))]).SingleOrDefault()?.Message;

        static NodeServices Report(string part) =>
            new([])
            {
                Setups =
                [
                    new(
                        "db",
                        "server",
                        "db.service",
                        part.Split('=') is [var key, var value] ? new Dictionary<string, string> { [key] = value } : []
                    ),
                ],
            };
    }
}
