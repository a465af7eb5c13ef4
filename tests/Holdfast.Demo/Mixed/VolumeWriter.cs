using System.Globalization;
using Holdfast.Demo.Scenarios;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using static Holdfast.Demo.Scenarios.ScenarioSite;

namespace Holdfast.Demo.Mixed;

/// <summary>A role that appends to a file on a shared volume and saves notes there, and a sync that mirrors the notes.</summary>
internal sealed class VolumeWriter(ScenarioSite site)
{
    public const string Volume = "data";
    public const string Role = "journal";
    public const string Sync = "notes";
    public const string Journal = "/srv/data/journal";

    private const string Notes = "/srv/data/notes";

    // An acknowledgement has the name of the line or note, and the boot clock. The writer exits at its first error.
    private const string Script = """
        use IO::Handle; use Time::HiRes qw(clock_gettime usleep);
        my ($path, $notes, $shared) = @ARGV;
        my $writer = int(rand(1e9));
        sub acknowledge { open(my $log, ">>", "$shared/$_[0]") or die $!; syswrite($log, "$_[1] " . clock_gettime(7) . "\n") }
        mkdir $notes;
        open(my $journal, ">>", $path) or die $!;
        for (my $number = 1; ; $number++) {
            my $name = "$writer-$number";
            syswrite($journal, "$name\n") and $journal->sync or die $!;
            acknowledge("lines", $name);
            if ($number % 20 == 1) {
                open(my $note, ">", "$notes/$name") or die $!;
                open(my $folder, "<", $notes) or die $!;
                syswrite($note, $name) and $note->sync and $folder->sync or die $!;
                acknowledge("saved", $name);
            }
            usleep(100_000);
        }
        """;

    private static readonly string Writer = $$"""
        roles:
          {{Role}}:
            shared-volumes: [{{Volume}}]
            resources:
              writer:
                type: process
                user: root
                command: [perl, {{SharedDirectory}}/writer.pl, {{Journal}}, {{Notes}}, {{SharedDirectory}}]
        """;

    private static readonly string Mirror = $$"""
        kind: Sync
        name: {{Sync}}
        rule: mirror
        source: office
        user: root
        endpoints:
          office: { role: {{Role}}, path: {{Notes}} }
          branch: { node: c, path: {{SharedDirectory}}/branch }
        """;

    /// <summary>Gets when the last line was acknowledged.</summary>
    public TimeSpan LastWrite => Read("lines").LastOrDefault().At;

    /// <summary>Gets the instant up to which all acknowledged notes have arrived at the sync's destination.</summary>
    public TimeSpan MirroredUntil => FindUnmirrored() is [var first, ..] ? first.At : BootClock.Now;

    public async Task StartAsync(LabCluster cluster)
    {
        // The lab's disks cannot be reserved, and a node with 'fence: lease' could not be suspended.
        var host = cluster.Hosts[0];
        var create = $"volume create {Volume} --device /dev/shared/{Volume} --path /srv/data --fence operator --wait";
        await cluster.CommandAsync(host, create.Split(' '));
        await File.WriteAllTextAsync(Path.Join(site.SharedPath, "writer.pl"), Script);
        Directory.CreateDirectory(Path.Join(site.SharedPath, "branch"));
        await cluster.ApplyAsync(host, Writer);
        await Waiting.UntilAsync(() => Read("saved").Count > 0, Limit, "the first note is saved");
        await cluster.ApplyAsync(host, Mirror);
    }

    /// <summary>Counts the lines that were acknowledged before an instant and that a copy of the journal lacks.</summary>
    public async Task<int> CountLostAsync(LabHost host, string journal, TimeSpan before)
    {
        var lines = (await ShellAsync(host, $"cat {journal}")).Split('\n');
        return Read("lines").Where(write => write.At < before).Select(write => write.Name).Except(lines).Count();
    }

    /// <summary>Returns the acknowledged notes that the sync's destination lacks, oldest first.</summary>
    public List<(string Name, TimeSpan At)> FindUnmirrored() =>
        Read("saved")
            .FindAll(note =>
                new FileInfo(Path.Join(site.SharedPath, "branch", note.Name)) is var copy
                && (!copy.Exists || copy.Length != note.Name.Length)
            );

    private List<(string Name, TimeSpan At)> Read(string log)
    {
        var path = Path.Join(site.SharedPath, log);
        return
        [
            .. from line in (File.Exists(path) ? File.ReadAllText(path) : "").Split('\n').SkipLast(1)
            let fields = line.Split(' ')
            select (fields[0], TimeSpan.FromSeconds(double.Parse(fields[1], CultureInfo.InvariantCulture))),
        ];
    }
}
