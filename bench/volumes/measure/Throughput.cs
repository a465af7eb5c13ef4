using System.Diagnostics;
using System.Globalization;
using Holdfast.Bench.Database;
using Holdfast.Lab.Hosts;
using static Holdfast.Demo.Scenarios.ScenarioSite;

namespace Holdfast.Bench.Volumes;

/// <summary>Runs each workload on the volume and on its peers in turn. All servers are on the attached node.</summary>
internal sealed class Throughput(VolumeSite site, int runs)
{
    private const string PeerDevice = "/dev/shared/peer";
    private const string PeerDisk = "/srv/peer";
    private const string Bound = "/srv/bindfs";

    // libnfs 4 cannot encode a write of more than 4 KiB in NFSv4.
    private const string GaneshaConfiguration = $$"""
        NFS_CORE_PARAM { Protocols = 3; Enable_NLM = false; Enable_RQUOTA = false; Enable_UDP = false; }
        NFSv4 { Graceless = true; RecoveryRoot = "/tmp/ganesha"; }
        EXPORT {
            Export_Id = 1; Path = {{PeerDisk}}; Pseudo = /peer; Protocols = 3; Access_Type = RW; SecType = sys;
            Squash = No_Root_Squash; FSAL { Name = VFS; }
        }
        """;

    private LabHost Attached => site.Hosts[0];

    private LabHost Other => site.Hosts[1];

    public async Task PrintAsync(bool remote, bool local)
    {
        using var disk = await MemoryDisk.CreateAsync();
        await disk.ShowAsync([Attached], PeerDevice);
        await ShellAsync(Attached, $"mkdir {PeerDisk}; mount {PeerDevice} {PeerDisk}");
        foreach (var directory in new[] { PeerDisk, VolumeSite.MountPoint })
        {
            await ShellAsync(
                Attached,
                $"dd if=/dev/urandom of={directory}/file bs=1M count={Workload.FileBytes >> 20} conv=fsync"
            );
        }

        var onAttached = new Subject("attached node", Attached, $"{VolumeSite.MountPoint}/file");
        var onOther = new Subject("another node", Other, onAttached.File);
        List<(Subject Holdfast, Subject Peer)> pairs = [];
        if (remote)
            pairs.Add((onOther, await StartGaneshaAsync()));
        if (local)
            pairs.Add((onAttached, await StartBindfsAsync()));

        var rates = await MeasureAsync([.. pairs.SelectMany(pair => new[] { pair.Holdfast, pair.Peer })]);
        foreach (var (holdfast, peer) in pairs)
            Print(holdfast.Name, holdfast, peer);
        if (remote && local)
            Print("cost of TLS and TCP", onOther, onAttached);

        void Print(string title, Subject subject, Subject peer)
        {
            foreach (var workload in Workload.All)
            {
                var (ours, theirs) = (rates[(workload, subject)], rates[(workload, peer)]);
                var ratio = ours.Median / theirs.Median;
                Table.PrintRow($"{workload.Name}, {title}", ours, $"{peer.Name}: {theirs}", ratio);
            }
        }
    }

    private async Task<Subject> StartGaneshaAsync()
    {
        await ShellAsync(Attached, $"mkdir /tmp/ganesha; cat >/tmp/ganesha.conf <<'END'\n{GaneshaConfiguration}\nEND");
        Attached.Start(["rpcbind", "-f"], log: "rpcbind");
        await VolumeSite.WaitUntilAsync(Attached, "rpcinfo");
        Attached.Start(
            ["ganesha.nfsd", "-F", "-f", "/tmp/ganesha.conf", "-p", "/tmp/ganesha.pid", "-L", "STDERR"],
            log: "ganesha"
        );
        var export = $"nfs://{Attached.Address}{PeerDisk}";
        await VolumeSite.WaitUntilAsync(Other, $"nfs-ls {export} | grep -q file");
        return new("NFS-Ganesha", Other, $"{export}/file");
    }

    // Without direct_io, the kernel would answer reads from its cache and bindfs would not run at all.
    private async Task<Subject> StartBindfsAsync()
    {
        await ShellAsync(Attached, $"mkdir {Bound}");
        Attached.Start(["bindfs", "-f", "-o", "direct_io", PeerDisk, Bound], log: "bindfs");
        await VolumeSite.WaitUntilAsync(Attached, $"test -f {Bound}/file");
        return new("bindfs", Attached, $"{Bound}/file");
    }

    private async Task<Dictionary<(Workload, Subject), Samples>> MeasureAsync(Subject[] subjects)
    {
        Dictionary<(Workload, Subject), Samples> rates = [];
        foreach (var workload in Workload.All)
        {
            // The first round is a warm-up.
            var values = subjects.ToDictionary(subject => subject, _ => new List<double>());
            for (var round = 0; round <= runs; round++, Array.Reverse(subjects))
            {
                foreach (var subject in subjects)
                    values[subject].Add(await RunAsync(workload, subject));
            }

            foreach (var subject in subjects)
                rates[(workload, subject)] = new(values[subject][1..], "N0", workload.Unit);
        }

        return rates;
    }

    private async Task<double> RunAsync(Workload workload, Subject subject)
    {
        int[] servers =
        [
            .. site.Hosts.SelectMany(VolumeSite.WorkersOn),
            .. Attached.Find(arguments => arguments is ["ganesha.nfsd" or "bindfs", ..]),
        ];
        var before = ProcessorTime(servers);
        var output = await ShellAsync(
            subject.Host,
            $"dotnet {VolumeSite.Programs}/bench-volumes.dll load '{workload.Name}' {subject.File}"
        );
        var used = ProcessorTime(servers) - before;
        var numbers = Array.ConvertAll(output.Split(' '), text => double.Parse(text, CultureInfo.InvariantCulture));
        var rate = numbers[0] / numbers[1];
        await Console.Error.WriteLineAsync(
            $"{workload.Name}, {subject.Name}: {rate:N0} {workload.Unit}, "
                + $"{used.TotalMicroseconds / numbers[0]:N0} µs of the daemons' processor time each"
        );
        return rate;
    }

    private static TimeSpan ProcessorTime(int[] processes) => processes.Aggregate(TimeSpan.Zero, (sum, id) =>
        {
            using var process = Process.GetProcessById(id);
            return sum + process.TotalProcessorTime;
        });

    private sealed record Subject(string Name, LabHost Host, string File);
}
