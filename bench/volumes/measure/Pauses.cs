using System.Globalization;
using Holdfast.Bench.Database;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using static Holdfast.Demo.Scenarios.ScenarioSite;

namespace Holdfast.Bench.Volumes;

/// <summary>Times the longest gap between two synced writes of any node, in a move and in a power-off.</summary>
internal sealed class Pauses(VolumeSite site, int runs)
{
    private const string Ordinary = "ordinary";

    // It notes the boot clock after each synced write, and exits at its first error.
    private const string Writer = """
        use IO::Handle; use Sys::Hostname; use Time::HiRes qw(clock_gettime usleep);
        my ($directory, $notes, $name) = (@ARGV, hostname());
        open(my $file, ">", "$directory/$name") or die $!;
        open(my $times, ">>", "$notes/$name") or die $!;
        while (1) {
            sysseek($file, 0, 0) and syswrite($file, "x" x 4096) and $file->sync or die $!;
            syswrite($times, clock_gettime(7) . "\n");
            usleep(10_000);
        }
        """;

    private const string Roles = $$"""
        roles:
          writers:
            mode: everywhere
            shared-volumes: [{{VolumeSite.Volume}}]
            resources:
              writer:
                type: process
                user: root
                command: [perl, {{SharedDirectory}}/writer.pl, {{VolumeSite.MountPoint}}, {{SharedDirectory}}]
          {{Ordinary}}:
            resources:
              writer:
                type: process
                user: root
                command: [perl, {{SharedDirectory}}/writer.pl, /run, {{SharedDirectory}}, {{Ordinary}}]
        """;

    private string[] Nodes => [.. site.Hosts.Where(host => host.IsOn).Select(host => host.Name)];

    public async Task PrintAsync(bool move, bool powerOff)
    {
        await site.Lab.AddSharedDiskAsync(VolumeSite.Volume, 128 << 20);
        await site.CreateClusterAsync();
        await site.CreateVolumeAsync();
        await File.WriteAllTextAsync(Path.Combine(site.Shared, "writer.pl"), Writer);
        await site.Cluster.ApplyAsync(site.Hosts[0], Roles);
        if (move)
            await PrintMovesAsync();
        if (powerOff)
            await PrintPowerOffsAsync();
    }

    private async Task PrintMovesAsync()
    {
        List<double> pauses = [];
        for (var run = 0; run < 2 * runs; run++)
        {
            await WaitWritingAsync(Nodes);
            var owner = await site.Cluster.WaitOnlineAsync(VolumeSite.Volume);
            var next = site.Hosts.SkipWhile(host => host != owner).Skip(1).FirstOrDefault() ?? site.Hosts[0];
            var begun = BootClock.Now;
            await site.Cluster.CommandAsync(owner, "volume", "move", VolumeSite.Volume, "--to", next.Name, "--wait");
            await WaitWritingAsync(Nodes);
            pauses.Add(LongestGap(begun, Nodes));
            await Console.Error.WriteLineAsync($"Move to {next.Name}: {pauses[^1]:0.00} s");
        }

        var samples = Seconds(pauses);
        Table.PrintRow("I/O pause in a move", samples, "", null);
    }

    private async Task PrintPowerOffsAsync()
    {
        List<double> pauses = [];
        List<double> failovers = [];
        for (var run = 0; run < runs; run++)
        {
            await WaitWritingAsync(Nodes);
            var owner = await site.Cluster.WaitOnlineAsync(VolumeSite.Volume);
            if (await site.Cluster.WaitOnlineAsync(Ordinary) != owner)
                await site.Cluster.MoveAsync(owner, Ordinary, owner.Name);
            await WaitWritingAsync([Ordinary, .. Nodes]);
            var begun = BootClock.Now;
            await owner.PowerOffAsync();
            await WaitWritingAsync([Ordinary, .. Nodes]);
            pauses.Add(LongestGap(begun, Nodes));
            failovers.Add(LongestGap(begun, [Ordinary]));
            await Console.Error.WriteLineAsync(
                $"Power-off: {pauses[^1]:0.00} s; ordinary role: {failovers[^1]:0.00} s"
            );
            if (run == runs - 1)
                break;

            // Resuming ends the quarantine of a node that was lost repeatedly.
            await owner.PowerOnAsync();
            await (await site.Cluster.AnyAsync()).ResumeNodeAsync(owner.Name);
        }

        var (volume, role) = (Seconds(pauses), Seconds(failovers));
        Table.PrintRow("I/O pause in a power-off", volume, $"ordinary role: {role}", volume.Median / role.Median);
    }

    private static Samples Seconds(List<double> values) => new(values, "0.00", "s");

    private Task WaitWritingAsync(string[] writers)
    {
        var since = BootClock.Now.TotalSeconds;
        return Waiting.UntilAsync(
            () => Task.FromResult(writers.All(writer => TimesOf(writer).Count(time => time > since) >= 100)),
            Limit,
            "the writers make progress",
            TimeSpan.FromMilliseconds(250)
        );
    }

    private double LongestGap(TimeSpan since, string[] writers) =>
        writers
            .Select(TimesOf)
            .SelectMany(times => times.Zip(times.Skip(1)))
            .Where(gap => gap.Second > since.TotalSeconds)
            .Max(gap => gap.Second - gap.First);

    private double[] TimesOf(string writer)
    {
        var path = Path.Combine(site.Shared, writer);
        var lines = (File.Exists(path) ? File.ReadAllText(path) : "").Split('\n').SkipLast(1);
        return [.. lines.Select(line => double.Parse(line, CultureInfo.InvariantCulture))];
    }
}
