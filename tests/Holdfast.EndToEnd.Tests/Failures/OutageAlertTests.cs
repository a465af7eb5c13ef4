using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Hosts;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Failures;

/// <summary>Three members with the management service.</summary>
public class ThreeNodesWithManagement : ClusterFixture
{
    public ThreeNodesWithManagement()
        : base(["a", "b", "c"], profile: "standard", standbyAgents: true) => Management = "10.77.0.200/24";

    internal async Task<LabHost> ServingAsync()
    {
        var owner = await OnlineAsync("management");
        await UntilAsync(
            async () => (await Cluster.TryCommandAsync(owner, "alert", "list")).ExitCode == 0,
            "the service answers"
        );
        return owner;
    }
}

[Collection(Alone.Name)]
[Tier(Tier.Lab), Area(Area.Cluster)]
public sealed class OutageAlertTests(ThreeNodesWithManagement lab) : IClassFixture<ThreeNodesWithManagement>
{
    // Logs the path and the body of each request, and whether it is signed.
    private const string Receiver = """
        use IO::Socket::INET;
        my $server = IO::Socket::INET->new(LocalPort => 9000, Listen => 16, ReuseAddr => 1) or die $!;
        while (my $client = $server->accept) {
            local $/ = "\r\n\r\n";
            my $head = <$client>;
            read($client, my $body, $head =~ /Content-Length: (\d+)/i ? $1 : 0);
            open(my $log, ">>", "/opt/beats/received") or die $!;
            print $log +($head =~ /^POST (\S+)/)[0], $head =~ /Holdfast-Signature/i ? " signed " : " ", "$body\n";
            close $log;
            print $client "HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n";
        }
        """;

    private int Heartbeats => lab.Lines("received").Count(line => line.StartsWith("/beat", StringComparison.Ordinal));

    [ClusterFact]
    public async Task An_outage_is_sent_once_while_it_lasts_and_stops_the_heartbeat()
    {
        var owner = await lab.ServingAsync();
        lab.Lab.Client.Start(["perl", "-e", Receiver]); // It ends with the lab.
        var url = $"http://{lab.Lab.Client.Address}:9000";
        await owner.ShellAsync(
            $"echo 0123456789abcdef0123 | holdfast alert channel add ops --webhook {url}/alerts --ask-secret"
        );
        await lab.Cluster.CommandAsync(owner, "settings", "set", $"heartbeatUrl={url}/beat", "heartbeatSeconds=10");
        await lab.UntilAsync(() => Heartbeats >= 2, "heartbeats arrive");

        // In failsafe mode the management service keeps running.
        foreach (var host in lab.Cluster.Hosts)
            host.StallStore();
        await lab.UntilAsync(
            async () => (await owner.LookAsync("cluster"))?.Text("lease") == "failsafe",
            "failsafe mode begins"
        );
        var heartbeats = Heartbeats;
        await lab.UntilSafeAsync(() => Count("opened") == 1, "the outage is sent");
        Assert.InRange(Heartbeats, heartbeats, heartbeats + 1);
        foreach (var host in lab.Cluster.Hosts)
            host.ResumeStore();
        await lab.UntilAsync(() => Count("closed") == 1 && Heartbeats > heartbeats + 1, "its end is sent");

        // Without it, an agent sends.
        var lost = lab.Cluster.Hosts.Where(host => host.Name != "c").ToList();
        await Task.WhenAll(lost.Select(host => host.PowerOffAsync()));
        await lab.UntilSafeAsync(() => Count("opened") == 2, "the second outage is sent");
        await Task.WhenAll(lost.Select(host => host.PowerOnAsync()));
        await lab.UntilAsync(() => Count("closed") == 2, "its end is sent");
        Assert.Equal(2, Count("opened"));
    }

    private int Count(string kind) =>
        lab.Lines("received")
            .Count(line =>
                line.StartsWith("/alerts signed", StringComparison.Ordinal)
                && line.Contains("store-unreachable", StringComparison.Ordinal)
                && line.Contains($"\"kind\":\"{kind}\"", StringComparison.Ordinal)
            );
}
