using System.Text.Json;
using Holdfast.Lab;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using Holdfast.Lab.Observation;

namespace Holdfast.Bench.Failover;

/// <summary>
/// Idle cost and stall tolerance of a Holdfast profile or of Pacemaker, on three hosts with one address and one service.
/// </summary>
internal static class Stalls
{
    public const string Service = "/opt/samples/echo/echo.pl";
    public const string Address = "10.77.0.101";

    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    // Longer than either system takes to act on a stall that has ended.
    private static readonly TimeSpan Aftermath = TimeSpan.FromSeconds(10);

    public static async Task PrintIdleAsync(string checkout, string subject)
    {
        await using var lab = await CreateLabAsync(checkout);
        await StartAsync(lab, subject);
        await Task.Delay(Minute, TimeProvider.System);
        var costs = await Task.WhenAll(
            lab.Hosts.Select(host =>
                subject == Pacemaker.Name
                    ? IdleCost.MeasureAsync(host, Pacemaker.Daemons(host), Minute)
                    : IdleCost.MeasureAsync(host, Minute)
            )
        );
        foreach (var (host, (core, written)) in lab.Hosts.Zip(costs))
            Print(
                new
                {
                    subject,
                    node = host.Name,
                    corePercent = Math.Round(core, 1),
                    gbPerDay = Math.Round(written, 2),
                }
            );
    }

    public static async Task PrintToleranceAsync(string checkout, string subject)
    {
        await using var lab = await CreateLabAsync(checkout);
        await StartAsync(lab, subject);
        await ClimbAsync("network-silence", [2, 5, 10, 30], _ => lab.SilenceAsync(), _ => lab.EndSilenceAsync());
        await ClimbAsync("owner-pause", [0.5, 1, 3, 5, 10], owner => owner.PauseAsync(), owner => owner.ResumeAsync());

        // Longer and longer stalls, until the service does not survive one.
        async Task ClimbAsync(string stall, double[] lengths, Func<LabHost, Task> begin, Func<LabHost, Task> end)
        {
            await Task.Delay(Aftermath, TimeProvider.System);
            foreach (var seconds in lengths)
            {
                var before = await FindServiceAsync(lab);
                await begin(before.Host);
                await Task.Delay(TimeSpan.FromSeconds(seconds), TimeProvider.System);
                await end(before.Host);
                await Task.Delay(Aftermath, TimeProvider.System);
                var restarted = await FindServiceAsync(lab) != before;
                Print(
                    new
                    {
                        subject,
                        stall,
                        seconds,
                        restarted,
                        resets = lab.Hosts.Sum(host => host.Resets),
                    }
                );
                if (restarted)
                    return;
            }
        }
    }

    public static async Task<LabNetwork> CreateLabAsync(string checkout)
    {
        var lab = await LabNetwork.CreateAsync(
            new LabOptions
            {
                ProductFolder = Path.Combine(checkout, "dist"),
                Folders = new Dictionary<string, string> { ["/opt/samples"] = Path.Combine(checkout, "samples") },
            }
        );
        foreach (var name in (string[])["a", "b", "c"])
            await lab.AddHostAsync(name);
        return lab;
    }

    private static async Task StartAsync(LabNetwork lab, string subject)
    {
        const string Role = $$"""
            roles:
              echo:
                resources:
                  address: { type: ip-address, address: {{Address}}/24 }
                  service: { type: process, command: [/usr/bin/perl, {{Service}}], user: nobody }
            """;
        if (subject == Pacemaker.Name)
            await Pacemaker.Default.StartAsync(lab);
        else
            await (await LabCluster.CreateAsync(lab, lab.Hosts, subject)).ApplyAsync(lab.Hosts[0], Role);
        await FindServiceAsync(lab);
    }

    public static async Task<(LabHost Host, int Process)> FindServiceAsync(LabNetwork lab)
    {
        List<(LabHost, int)> found = [];
        await Waiting.UntilAsync(
            IsSingle,
            2 * Minute,
            "exactly one instance of the service",
            TimeSpan.FromSeconds(0.5)
        );
        return found[0];

        Task<bool> IsSingle()
        {
            found =
            [
                .. from host in lab.Hosts
                where host.IsOn
                from id in host.Find(command => command is [_, Service])
                select (host, id),
            ];
            return Task.FromResult(found.Count == 1);
        }
    }

    private static void Print(object line) => Console.WriteLine(JsonSerializer.Serialize(line));
}
