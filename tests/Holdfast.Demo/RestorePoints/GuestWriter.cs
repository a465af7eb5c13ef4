using System.Diagnostics;
using System.Globalization;
using Holdfast.Demo.Scenarios;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using static Holdfast.Demo.Scenarios.ScenarioSite;

namespace Holdfast.Demo.RestorePoints;

/// <summary>The Linux guest of <c>record-guest.sh</c>, with a raw and a qcow2 disk on a shared volume.</summary>
internal sealed class GuestWriter : IRecordWriter
{
    public const string Name = "shop";
    public const string Volume = "vms";

    private const string Mount = "/srv/vms";

    private const string Declaration = $$"""
        roles:
          {{Name}}:
            shared-volumes: [{{Volume}}]
            resources:
              guest:
                type: virtual-machine
                disks: [{{Mount}}/system.raw, {{Mount}}/data.qcow2]
                memory: 160M
                cpus: 1
                accel: tcg
                disk-bus: virtio
                guest-agent: on
                stop-timeout: 1s
        """;

    // The check may replay a journal, as a boot would, but must find nothing to repair.
    private const string CopyAndCheck = $"""
        cd /tmp
        qemu-img check -q {Mount}/data.qcow2
        dd status=none if={Mount}/system.raw of=first bs=1M skip=2
        qemu-img convert -O raw {Mount}/data.qcow2 second
        for disk in first second; do e2fsck -p -E journal_only $disk; e2fsck -fn $disk; done
        """;

    public string Role => Name;

    public string Storage => Volume;

    public string Directory => Mount;

    public static async Task CreateAsync(ScenarioSite site, LabCluster cluster, LabHost host)
    {
        var root = site.Options.Root;
        string[] arguments =
        [
            $"{root}/tests/Holdfast.Lab/Guests/record-guest.sh",
            $"{root}/artifacts",
            site.SharedPath,
        ];
        using var script = Process.Start("bash", arguments);
        await script.WaitForExitAsync();
        Check(script.ExitCode == 0, "the guest's disks could not be created");

        // The lab's disks cannot be reserved.
        await ShellAsync(
            host,
            $"holdfast volume create {Volume} --device /dev/shared/{Volume} --path {Mount} --fence lease --wait"
        );
        await AwaitMountAsync(host);
        await ShellAsync(host, $"cp {SharedDirectory}/system.raw {SharedDirectory}/data.qcow2 {Mount}; sync {Mount}/*");
        await cluster.ApplyAsync(host, Declaration);
    }

    public async Task<long> ReadAcknowledgedAsync(LabHost host)
    {
        var line = await ShellAsync(host, $"dd status=none if={Mount}/system.raw skip=2048 count=1 | head -n 1");
        return long.TryParse(line, CultureInfo.InvariantCulture, out var number) ? number : 0;
    }

    public async Task AwaitRecordsAsync(LabHost host)
    {
        var before = await ReadAcknowledgedAsync(host);
        await Waiting.UntilAsync(
            async () => await ReadAcknowledgedAsync(host) >= before + 5,
            Limit,
            "the guest writes records",
            TimeSpan.FromMilliseconds(500)
        );
    }

    public async Task<long> CheckRecoveredAsync(LabHost host)
    {
        await AwaitMountAsync(host);
        await ShellAsync(host, CopyAndCheck);
        var (first, second) = (await CountRecordsAsync(host, "first"), await CountRecordsAsync(host, "second"));
        Check(first - second is 0 or 1, $"the disks are of different times: they end at records {first} and {second}");
        return second;
    }

    private static Task<string> AwaitMountAsync(LabHost host) =>
        ShellAsync(host, $"until mountpoint -q {Mount}; do sleep 0.1; done");

    private static async Task<int> CountRecordsAsync(LabHost host, string disk)
    {
        var records = (await ShellAsync(host, $"debugfs -R 'cat /records' /tmp/{disk} 2>/dev/null")).Split('\n');
        Check(
            records.SequenceEqual(Enumerable.Range(1, records.Length).Select(number => $"{number}")),
            $"the records on the guest's {disk} disk are not in order"
        );
        return records.Length;
    }
}
