using System.Net;
using System.Text.Json;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using Holdfast.Lab.Probing;

namespace Holdfast.Bench.Failover;

/// <summary>The outages that a client of Pacemaker sees. Each run has a new cluster.</summary>
internal static class PacemakerOutages
{
    private const int Port = 7000;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan Hold = TimeSpan.FromSeconds(1);

    public static async Task PrintAsync(string checkout, int runs)
    {
        foreach (var pacemaker in (Pacemaker[])[Pacemaker.Default, Pacemaker.Tuned])
        {
            // The runs are spread evenly over the monitor's interval, on which the outage of a killed service depends.
            for (var run = 0; run < runs; run++)
                await PrintRunAsync(checkout, pacemaker, pacemaker.MonitorSeconds * (run + 0.5) / runs);
        }
    }

    private static async Task PrintRunAsync(string checkout, Pacemaker pacemaker, double delaySeconds)
    {
        await using var lab = await Stalls.CreateLabAsync(checkout);
        await pacemaker.StartAsync(lab);
        using var prober = new Prober(lab.Client.Network, new(IPAddress.Parse(Stalls.Address), Port));
        await prober.WaitServingAsync(Hold, Limit);

        await MeasureAsync("service-kill", (owner, process) => Task.FromResult(owner.Send(process, Signal.Kill)));
        await MeasureAsync("planned-move", (owner, _) => Pacemaker.MoveAsync(owner));
        await MeasureAsync("power-off", (owner, _) => owner.PowerOffAsync());

        async Task MeasureAsync(string fault, Func<LabHost, int, Task> inject)
        {
            await Task.Delay(TimeSpan.FromSeconds(delaySeconds), TimeProvider.System);
            var before = await Stalls.FindServiceAsync(lab);
            var started = BootClock.Now;
            await inject(before.Host, before.Process);
            await prober.WaitServingAsync(Hold, Limit);
            if (await Stalls.FindServiceAsync(lab) == before)
                throw new InvalidOperationException($"The fault {fault} did not restart the service.");

            var outage = Outage.Longest(prober.Probes, started, BootClock.Now)!.Value.Duration;
            var (profile, outageMs) = ($"{Pacemaker.Name} {pacemaker.Timing}", Math.Round(outage.TotalMilliseconds, 1));
            Console.WriteLine(
                JsonSerializer.Serialize(
                    new
                    {
                        profile,
                        fault,
                        role = "echo",
                        outageMs,
                    }
                )
            );
        }
    }
}
