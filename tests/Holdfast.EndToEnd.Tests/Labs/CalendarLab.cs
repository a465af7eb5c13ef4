using System.Buffers.Binary;
using Holdfast.Lab.Hosts;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Labs;

/// <summary>Three members and a spare host, which can be started at a later date.</summary>
public class CalendarLab() : ClusterFixture(["a", "b", "c"], spares: ["d"], profile: "wan")
{
    /// <summary>The seconds from 1885 to 1970, which Go's <c>time.Now</c> adds to the kernel's time.</summary>
    private const uint GoEpoch = 2_682_288_000;

    private const string Etcd = "/usr/bin/etcd";

    protected override IReadOnlyList<string> Variables =>
        [.. WallClock.Environment.Select(variable => $"{variable.Key}={variable.Value}")];

    /// <summary>Stops the product everywhere, and starts it on these hosts with their clocks set ahead.</summary>
    public async Task StartLaterAsync(TimeSpan offset, params LabHost[] hosts)
    {
        await Task.WhenAll(Cluster.Hosts.Append(Spare).Select(host => host.StopProductAsync()));
        var seconds = (uint)offset.TotalSeconds;

        // Go does not use the C library's clock, so the hosts get a copy of etcd with another constant.
        var program = await File.ReadAllBytesAsync(Etcd);
        var epoch = BitConverter.GetBytes(GoEpoch);
        var place = program.AsSpan().IndexOf(epoch);
        Assert.True(place >= 0 && place == program.AsSpan().LastIndexOf(epoch), $"{Etcd} has no single Go epoch.");
        BinaryPrimitives.WriteUInt32LittleEndian(program.AsSpan(place), GoEpoch + seconds);
        await File.WriteAllBytesAsync(PathOfShared($"etcd-{seconds}"), program);
        foreach (var host in hosts)
        {
            await host.ShellAsync(
                $"chmod 755 /opt/beats/etcd-{seconds}; mount --bind /opt/beats/etcd-{seconds} {Etcd}"
            );
            await host.SetWallClockAsync($"+{seconds}");
            host.StartProduct();
        }

        foreach (var host in hosts)
            await UntilAsync(async () => await host.LookAsync("agent") is not null, $"{host.Name} answers");
    }
}
