using System.Globalization;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.EndToEnd.Tests.Types;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using Xunit;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Tests.Volumes;

public sealed class RefereeFactAttribute()
    : TypeFactAttribute([
        ("/usr/bin/fio", "fio"),
        ("/usr/bin/stress-ng", "stress-ng"),
        ("/usr/bin/dbench", "dbench"),
        ("/usr/bin/sqlite3", "sqlite3"),
        ("/usr/sbin/mkfs.xfs", "xfsprogs"),
    ]);

/// <summary>Three members, and a disk with room for dbench on each.</summary>
public sealed class ThreeNodesWithRefereeDisk() : ClusterFixture(["a", "b", "c"], profile: "wan")
{
    protected override Task PrepareAsync() => Lab.AddSharedDiskAsync("orders", 1 << 30);
}

/// <summary>HOLDFAST_FAULTS sets the number of moves and power cuts, and HOLDFAST_SEED repeats their order.</summary>
[Collection(Alone.Name)]
[Slow]
[Tier(Tier.Lab), Area(Area.VolumeCampaigns)]
public sealed class VolumeRefereeTests(ThreeNodesWithRefereeDisk lab, ITestOutputHelper output)
    : IClassFixture<ThreeNodesWithRefereeDisk>
{
    private const string Sqlite = $"sqlite3 -bail {LabVolume.Path}/db";
    private static readonly string[] Referees = ["fio", "stress", "dbench"];

    private readonly LabVolume _volume = new(lab);
    private readonly Dictionary<LabHost, HostProcess[]> _processes = [];
    private int _starts;

    [RefereeFact]
    public async Task Fio_stress_ng_dbench_and_SQLite_on_three_nodes_notice_no_move_and_no_power_cut()
    {
        var (seed, faults) = (Setting("HOLDFAST_SEED", 25), Setting("HOLDFAST_FAULTS", 50));
        output.WriteLine($"HOLDFAST_SEED={seed} HOLDFAST_FAULTS={faults}");
        var (random, hosts, attached) = (new Random(seed), lab.Cluster.Hosts, lab["a"]);
        await LabVolume.FormatAsXfsAsync(attached);
        await _volume.CreateAsync();
        await attached.ShellAsync(
            $"mkdir {LabVolume.Path}/images; {Sqlite} 'create table counter as select 0 n; create table log(n primary key, filler)'"
        );
        hosts.ToList().ForEach(StartReferees);

        for (var fault = 1; fault <= faults; fault++)
        {
            await CommitsAsync(random.Next(1, 5));
            var (other, isCut) = (hosts.Where(host => host != attached).ElementAt(random.Next(2)), random.Next(4) == 0);
            output.WriteLine($"{fault}: {(isCut ? $"power cut of {attached.Name}" : $"move to {other.Name}")}");
            await (isCut ? CutPowerAsync(attached, other) : _volume.MoveAsync(other.Name));
            attached = await lab.OnlineAsync(LabVolume.Name, asked: other);
        }

        await CommitsAsync(3);
        await File.WriteAllTextAsync(lab.PathOfShared("stop"), "");
        await Waiting.UntilAsync(
            () => _processes.Values.SelectMany(both => both).All(one => one.HasExited),
            3 * ClusterFixture.Limit,
            "the referees end"
        );
        AssertNoneFailed();
        var passed = lab.Lines("passed").CountBy(line => line.Split(' ')[1]).ToDictionary();
        output.WriteLine($"Passed: {string.Join(", ", passed)}");
        Assert.Equal(["dbench", "fio", "fio-of-another-node", "sqlite", "stress"], passed.Keys.Order());

        // A lost commit would give its number to a second transaction.
        var committed = lab.Numbers("committed");
        Assert.Equal(committed.Distinct(), committed);
        Assert.Equal(
            "ok\n1|1\n",
            await attached.ShellAsync(
                $"{Sqlite} 'pragma integrity_check; select n >= {committed.Max()}, n = (select count(*) from log) from counter'"
            )
        );
    }

    private static int Setting(string name, int otherwise) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } text
            ? int.Parse(text, CultureInfo.InvariantCulture)
            : otherwise;

    private void StartReferees(LabHost host)
    {
        string[] script = ["nice", "-n", "19", "bash", "/opt/services/referee.sh", LabVolume.Path, "/opt/beats"];
        var first = _starts++ % Referees.Length;
        _processes[host] =
        [
            host.Start([.. script, .. Referees[first..], .. Referees[..first]]),
            host.Start([.. script, "sqlite"]),
        ];
    }

    private async Task CutPowerAsync(LabHost host, LabHost survivor)
    {
        await lab.RenewedAsync(host);
        await host.PowerOffAsync();
        await lab.UntilAsync(
            async () => await lab.Cluster.OwnerAsync(LabVolume.Name, survivor) is { } owner && owner != host,
            "the volume fails over"
        );
        await host.PowerOnAsync();
        await lab.AllUpAsync();
        await lab.UntilAsync(() => survivor.ResumeNodeAsync(host.Name), $"{host.Name} is not quarantined");
        await lab.UntilAsync(
            async () =>
                (await survivor.LookAsync($"shared-volumes/{LabVolume.Name}"))?.Text("state") == "online"
                && await LabVolume.IsMountedAsync(host),
            $"{host.Name} mounts the volume"
        );
        StartReferees(host);
    }

    private async Task CommitsAsync(int count)
    {
        var before = lab.Lines("committed").Count;
        await lab.UntilAsync(
            () => lab.Lines("committed").Count >= before + count || lab.Lines("failed").Count > 0,
            "SQLite commits"
        );
        AssertNoneFailed();
    }

    private void AssertNoneFailed() =>
        Assert.True(lab.Lines("failed").Count == 0, string.Join('\n', lab.Lines("failed")));
}
