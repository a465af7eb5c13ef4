using System.Text.Json;
using Holdfast.Lab;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Observation;

namespace Holdfast.Bench.Failover;

/// <summary>Idle cost of each program on nodes that have a replicated database, a shared volume and a sync.</summary>
internal static class IdleFeatures
{
    private const string Sync = """
        kind: Sync
        name: notes
        rule: multi-way
        user: root
        endpoints:
          office: { node: b, path: /srv/notes }
          branch: { node: c, path: /srv/notes }
        """;

    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    public static async Task PrintAsync(string checkout)
    {
        await using var lab = await LabNetwork.CreateAsync(
            new() { ProductFolder = Path.Combine(checkout, "dist"), DataDisk = new("/var/lib/postgresql", 4L << 30) }
        );
        await lab.AddSharedDiskAsync("data", 128 << 20);
        foreach (var name in (string[])["a", "b", "c"])
            await lab.AddHostAsync(name);
        var cluster = await LabCluster.CreateAsync(lab, lab.Hosts, "standard");
        foreach (var host in lab.Hosts)
            await ShellAsync(host, $"mkdir -p /srv/notes && echo note >/srv/notes/{host.Name}");
        var first = lab.Hosts[0];
        await ShellAsync(first, "holdfast database create orders --nodes a,b,c --address 10.77.0.102/24");
        await ShellAsync(
            first,
            "holdfast volume create data --device /dev/shared/data --path /srv/data --fence lease --wait"
        );
        await cluster.ApplyAsync(first, Sync);
        await cluster.WaitOnlineAsync("orders", asked: first);
        await Task.Delay(Minute, TimeProvider.System);
        await ShellAsync(lab.Hosts[2], "test -f /srv/notes/b && mountpoint /srv/data");

        foreach (var line in await Task.WhenAll(lab.Hosts.Select(MeasureAsync)))
            Console.WriteLine(line);
    }

    private static async Task ShellAsync(LabHost host, string script)
    {
        var result = await host.RunAsync(["sh", "-ec", script], 3 * Minute);
        if (result.ExitCode != 0)
            throw new InvalidOperationException($"{script} on {host.Name}: {result.Output}");
    }

    private static async Task<string> MeasureAsync(LabHost host)
    {
        var programs = host.Find(command =>
                command is [var program, ..] && Path.GetFileName(program) is "holdfast" or "holdfast-leash" or "etcd"
            )
            .GroupBy(id =>
                string.Join(
                    ' ',
                    host.CommandLine(id).Take(2).TakeWhile(word => !word.StartsWith('-')).Select(Path.GetFileName)
                )
            )
            .ToList();
        var costs = await Task.WhenAll(programs.Select(program => IdleCost.MeasureAsync(host, [.. program], Minute)));
        return JsonSerializer.Serialize(
            new
            {
                node = host.Name,
                corePercent = programs
                    .Zip(costs)
                    .ToDictionary(pair => pair.First.Key, pair => Math.Round(pair.Second.CorePercent, 1)),
            }
        );
    }
}
