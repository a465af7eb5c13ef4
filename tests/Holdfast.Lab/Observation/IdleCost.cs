using System.Globalization;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;

namespace Holdfast.Lab.Observation;

/// <summary>What the cluster software costs one host.</summary>
/// <param name="CorePercent">Processor time, in percent of one core.</param>
/// <param name="GigabytesPerDay">Writes to the state disk, at its block device, so including the file system's.</param>
public sealed record IdleCost(double CorePercent, double GigabytesPerDay)
{
    private const double TicksPerSecond = 100;
    private const double SectorBytes = 512;

    /// <summary>Measures the leash, both agents and etcd.</summary>
    public static Task<IdleCost> MeasureAsync(LabHost host, TimeSpan period) =>
        MeasureAsync(host, [.. Enum.GetValues<ProductProcess>().SelectMany(host.Find)], period);

    /// <summary>Measures the given processes, including the children that they reap meanwhile.</summary>
    public static async Task<IdleCost> MeasureAsync(LabHost host, IReadOnlyList<int> processes, TimeSpan period)
    {
        var (ticks, sectors, begun) = (processes.Sum(Ticks), SectorsWritten(host), BootClock.Now);
        await Task.Delay(period, TimeProvider.System);
        var elapsed = BootClock.Now - begun;
        return new(
            100 * (processes.Sum(Ticks) - ticks) / TicksPerSecond / elapsed.TotalSeconds,
            (SectorsWritten(host) - sectors) * SectorBytes / 1e9 / elapsed.TotalDays
        );
    }

    // utime, stime, cutime and cstime.
    private static long Ticks(int process) =>
        Fields(File.ReadAllText($"/proc/{process}/stat").Split(')')[^1])[11..15].Sum(Number);

    private static long SectorsWritten(LabHost host) =>
        Number(Fields(File.ReadAllText($"/sys/block/loop{host.Doors[0].Device.Number}/stat"))[6]);

    private static string[] Fields(string line) => line.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);
}
