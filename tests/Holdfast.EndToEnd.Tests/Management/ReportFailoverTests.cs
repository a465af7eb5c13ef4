using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Clusters;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Management;

[Collection(ManagedCluster.Name)]
[Tier(Tier.Lab), Area(Area.Management), Slow]
public sealed class ReportFailoverTests(ThreeManagedNodes lab)
{
    [ClusterFact]
    public async Task A_report_is_sent_once_when_the_service_fails_over_before_it_and_moves_after_it()
    {
        await lab.ReadyAsync();
        var (owner, client) = (await lab.ServingAsync(), lab.Lab.Client);
        var other = lab.Cluster.Hosts.First(host => host != owner);
        client.Start(
            $"/usr/bin/python3 -m aiosmtpd -n -l {client.Address}:2525 -c aiosmtpd.handlers.Mailbox /tmp/mail".Split(
                ' '
            )
        );
        await RunAsync(
            $"alert channel add mail --smtp {client.Address} --port 2525 --security none "
                + "--from holdfast@example.org --to ops@example.org"
        );
        var due = TimeProvider.System.GetUtcNow().AddSeconds(75);
        await RunAsync($"report set morning --channel mail --at {due:HH:mm}");

        await owner.PowerOffAsync();
        await Wait.UntilAsync(async () => await CountAsync() != "0", limit: TimeSpan.FromMinutes(8));
        await owner.PowerOnAsync();
        await lab.AllUpAsync();
        await RunAsync($"role move management --to {owner.Name} --wait");
        await lab.UntilAsync(async () => await lab.ServingAsync() == owner, "the first node serves again");

        var status = (await lab.Cluster.QueryAsync(other, "report", "list"))[0];
        Assert.True(status.GetProperty("next").GetDateTimeOffset() > due.AddHours(23), status.GetRawText());
        Assert.Equal("1", await CountAsync());
        await RunAsync("report remove morning --yes");
        await RunAsync("alert channel remove mail --yes");

        Task RunAsync(string command) => lab.Cluster.CommandAsync(other, command.Split(' '));

        async Task<string> CountAsync() =>
            (await client.ShellAsync("grep -rls '^X-Holdfast-Report' /tmp/mail/new | wc -l")).Trim();
    }
}
