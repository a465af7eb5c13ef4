using System.Globalization;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using Holdfast.Lab.Observation;
using static Holdfast.Demo.Scenarios.ScenarioSite;

namespace Holdfast.Demo.Scenarios;

/// <summary>
/// A writer on each of three nodes appends to one file of a cluster shared volume, while the volume moves and its
/// attached node loses power. A writer opens the file once and exits at its first error.
/// </summary>
internal sealed class SharedVolumeScenario : IScenario
{
    private const string Volume = "data";
    private const string Journal = "/srv/data/journal";
    private const string Acknowledged = $"{SharedDirectory}/acknowledged";

    // A line is the node, the writer's random ID and a number. Its acknowledgement also has the boot clock.
    private const string Writer = """
        use IO::Handle; use Sys::Hostname; use Time::HiRes qw(clock_gettime usleep);
        my $writer = hostname() . "/" . int(rand(1e9));
        open(my $journal, ">>", $ARGV[0]) or die $!;
        open(my $acknowledged, ">>", $ARGV[1]) or die $!;
        for (my $number = 1; ; $number++) {
            syswrite($journal, "$writer/$number\n") and $journal->sync or die $!;
            syswrite($acknowledged, "$writer/$number " . clock_gettime(7) . "\n");
            usleep(10_000);
        }
        """;

    private static readonly string Writers = $$"""
        roles:
          writers:
            mode: everywhere
            shared-volumes: [{{Volume}}]
            resources:
              writer:
                type: process
                user: root
                command: [perl, {{SharedDirectory}}/writer.pl, {{Journal}}, {{Acknowledged}}]
        """;

    public string Name => "shared-volume";

    public async Task<ScenarioResult> RunAsync(ScenarioSite site)
    {
        var disk = await site.Lab.AddSharedDiskAsync(Volume, 128 << 20);
        var cluster = await site.CreateClusterAsync();
        var (a, b, c) = (cluster.Hosts[0], cluster.Hosts[1], cluster.Hosts[2]);
        using var observer = new Observer(site.Lab);
        observer.Assign(Volume, disk);

        // The lab's disks cannot be reserved.
        string[] create = ["volume", "create", Volume, "--device", $"/dev/shared/{Volume}", "--path", "/srv/data"];
        site.Say($"holdfast {string.Join(' ', create)} --fence lease");
        await cluster.CommandAsync(a, [.. create, "--fence", "lease", "--wait"]);
        await cluster.WaitOnlineAsync(Volume, a);
        await ShellAsync(a, $"cat >{SharedDirectory}/writer.pl <<'END'\n{Writer}\nEND");
        await cluster.ApplyAsync(a, Writers);
        await WriteOnAsync(a, b, c);

        site.Say("All three nodes append to one file. Moving the volume from a to c…");
        var moved = BootClock.Now;
        await cluster.CommandAsync(b, "volume", "move", Volume, "--to", c.Name, "--wait");
        await WriteOnAsync(a, b, c);
        var movePause = LongestPause(moved, a, b, c);

        site.Say($"I/O paused for {movePause.TotalMilliseconds:0} ms. Cutting the power of c…");
        var cut = BootClock.Now;
        await c.PowerOffAsync();
        await WriteOnAsync(a, b);
        var outage = LongestPause(cut, a, b);
        site.Say($"{(await cluster.WaitOnlineAsync(Volume)).Name} has attached the disk. Reading the file on b…");

        var acknowledged = ReadAcknowledged(a).Select(write => write.Line).ToList();
        var lines = (await ShellAsync(b, $"cat {Journal}")).Split('\n');
        Check(lines.Distinct().Count() == lines.Length, "a write was applied twice");
        Check(acknowledged.DistinctBy(line => line.Split('/')[1]).Count() == 3, "a writer was restarted");
        var lost = acknowledged.Except(lines).Count();
        site.Say(
            $"{acknowledged.Count - lost} of {acknowledged.Count} synced writes are there. No writer had an error."
        );
        return new(outage, lost, observer.DoubleActive(Volume))
        {
            Figures = new Dictionary<string, double> { ["moveMs"] = Math.Round(movePause.TotalMilliseconds, 1) },
        };
    }

    private static Task WriteOnAsync(params LabHost[] hosts)
    {
        var since = BootClock.Now;
        return Waiting.UntilAsync(
            () => Task.FromResult(hosts.All(host => TimesOf(host).Count(time => time > since) >= 100)),
            Limit,
            "the writers make progress",
            TimeSpan.FromMilliseconds(200)
        );
    }

    private static TimeSpan LongestPause(TimeSpan since, params LabHost[] hosts) =>
        hosts
            .Select(TimesOf)
            .SelectMany(times => times.Zip(times.Skip(1)))
            .Where(gap => gap.Second > since)
            .Max(gap => gap.Second - gap.First);

    private static List<TimeSpan> TimesOf(LabHost host) =>
        [.. ReadAcknowledged(host).Where(write => write.Line.Split('/')[0] == host.Name).Select(write => write.At)];

    private static IEnumerable<(string Line, TimeSpan At)> ReadAcknowledged(LabHost host)
    {
        var path = $"/proc/{host.InitId}/root{Acknowledged}";
        return from line in (File.Exists(path) ? File.ReadAllText(path) : "").Split('\n').SkipLast(1)
            let fields = line.Split(' ')
            select (fields[0], TimeSpan.FromSeconds(double.Parse(fields[1], CultureInfo.InvariantCulture)));
    }
}
