using System.Globalization;
using System.Text.Json;
using Holdfast.Bench.Database;
using Holdfast.Lab.Hosts;
using static Holdfast.Demo.Scenarios.ScenarioSite;

namespace Holdfast.Bench.Volumes;

/// <summary>Runs tools on a source tree, and a virtual machine's kind of I/O, through bindfs and on the volume.</summary>
internal sealed class EverydayJobs(VolumeSite site, int runs)
{
    private const int Files = 2000;
    private const string PeerDevice = "/dev/shared/jobs-peer";
    private const string Peer = "/srv/jobs-peer";
    private const string Bound = "/srv/jobs-bindfs";
    private const string Archive = $"{SharedDirectory}/tree.tar";
    private const string Git = "git -c user.name=x -c user.email=x@example.com -c gc.auto=0";

    private static readonly (string Name, string Command)[] Passes =
    [
        ("find", "find tree -type f -size +1 | wc -l"),
        ("git status", $"{Git} -C tree status --short"),
        ("read all", "tar -c --exclude=.git tree | wc -c"),
    ];

    private static readonly (string Name, string Options)[] IoJobs =
    [
        ("4 KiB random read, depth 32", "--rw=randread --bs=4k --iodepth=32 --ioengine=libaio"),
        ("4 KiB random write, depth 32", "--rw=randwrite --bs=4k --iodepth=32 --ioengine=libaio"),
        ("4 KiB mixed, 8 threads, synced", "--rw=randrw --bs=4k --numjobs=8 --thread --fdatasync=16"),
        ("1 MiB write, depth 4", "--rw=write --bs=1M --iodepth=4 --ioengine=libaio"),
    ];

    private readonly Dictionary<(string Job, string Subject), List<double>> _values = [];

    public async Task PrintAsync()
    {
        var (attached, other) = (site.Hosts[0], site.Hosts[1]);
        using var disk = await MemoryDisk.CreateAsync();
        await disk.ShowAsync([attached], PeerDevice);
        await ShellAsync(attached, $"mkdir {Peer} {Bound}; mount {PeerDevice} {Peer}");
        attached.Start(["bindfs", "-f", Peer, Bound], log: "bindfs-jobs");
        await VolumeSite.WaitUntilAsync(attached, $"mountpoint -q {Bound}");
        await CreateArchiveAsync(attached);

        (string Name, LabHost Host, string Path)[] subjects =
        [
            ("bindfs", attached, Bound),
            ("attached node", attached, VolumeSite.MountPoint),
            ("another node", other, VolumeSite.MountPoint),
        ];
        for (var round = 0; round <= runs; round++)
        {
            foreach (var (name, host, path) in subjects)
                await MeasureAsync(name, host, $"{path}/{host.Name}-{round}", withIo: round > 0);
            if (round == 0)
                _values.Clear(); // A warm-up.
        }

        foreach (var job in _values.Keys.Select(key => key.Job).Distinct())
        {
            Print(job, subjects[1].Name);
            Print(job, subjects[2].Name);
        }
    }

    private async Task CreateArchiveAsync(LabHost host)
    {
        var random = new Random(1);
        for (var file = 0; file < Files; file++)
        {
            var directory = Directory.CreateDirectory(
                $"{site.Shared}/tree/d{file % 5}/e{file / 5 % 5}/f{file / 25 % 4}"
            );
            await File.WriteAllTextAsync($"{directory}/{file}.h", random.GetHexString(4000));
        }

        await ShellAsync(
            host,
            $"cd {SharedDirectory}/tree; git init -q --template=; git add .; {Git} commit -qm x; {Git} gc -q; tar -C .. -cf {Archive} tree"
        );
    }

    private async Task MeasureAsync(string subject, LabHost host, string directory, bool withIo)
    {
        await ShellAsync(host, $"mkdir {directory}");
        await TimeAsync("untar", $"tar -xf {Archive}; sync -f .");
        await ShellAsync(host, $"cd {directory}; {Passes[1].Command}"); // It refreshes the index.
        foreach (var (name, command) in Passes)
        {
            await ShellAsync(host, $"cd {directory}; {command}");
            await TimeAsync($"{name}, second pass", command);
        }

        await TimeAsync("rm -r", "rm -r tree; sync -f .");
        await ShellAsync(host, $"dd if=/dev/zero of={directory}/image bs=1M count=128 conv=fsync");
        foreach (var (name, options) in withIo ? IoJobs : [])
        {
            var output = await ShellAsync(
                host,
                $"fio --name=x --filename={directory}/image --size=128M --direct=1 --time_based --runtime=2 "
                    + $"--group_reporting --output-format=json {options}"
            );
            using var json = JsonDocument.Parse(output[output.IndexOf('{', StringComparison.Ordinal)..]);
            var job = json.RootElement.GetProperty("jobs")[0];
            Add(name, RateOf("read") + RateOf("write"));

            double RateOf(string direction) => job.GetProperty(direction).GetProperty("iops").GetDouble();
        }

        await ShellAsync(host, $"rm -r {directory}");

        async Task TimeAsync(string job, string command)
        {
            var script =
                $"cd {directory}; begun=$(date +%s%N); ({command}) >/dev/null; echo $(($(date +%s%N) - begun))";
            Add(job, double.Parse(await ShellAsync(host, script), CultureInfo.InvariantCulture) / 1e6);
        }

        void Add(string job, double value) =>
            _values[(job, subject)] = [.. _values.GetValueOrDefault((job, subject), []), value];
    }

    private void Print(string job, string subject)
    {
        var isRate = IoJobs.Any(io => io.Name == job);
        Samples Of(string name) => new(_values[(job, name)], "N0", isRate ? "IOPS" : "ms");
        var (ours, theirs) = (Of(subject), Of("bindfs"));
        var ratio = ours.Median / theirs.Median;
        Table.PrintRow($"{job}, {subject}", ours, $"bindfs: {theirs}", ratio);
    }
}
