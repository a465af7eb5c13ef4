using Holdfast.Lab;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using static Holdfast.Demo.Scenarios.ScenarioSite;

namespace Holdfast.Bench.Volumes;

/// <summary>A cluster of three nodes with one volume, which starts on the first.</summary>
internal sealed class VolumeSite(LabNetwork lab, DirectoryInfo shared) : IAsyncDisposable
{
    public const string Volume = "data";
    public const string Device = $"/dev/shared/{Volume}";
    public const string MountPoint = $"/srv/{Volume}";
    public const string Programs = "/opt/bench";

    public LabNetwork Lab => lab;

    /// <summary>Gets the directory that the hosts see as <see cref="SharedDirectory"/>.</summary>
    public string Shared => shared.FullName;

    public LabCluster Cluster { get; private set; } = null!;

    public IReadOnlyList<LabHost> Hosts => Cluster.Hosts;

    public static async Task<VolumeSite> CreateAsync(string checkout)
    {
        var shared = Directory.CreateTempSubdirectory("holdfast-bench-");
        var options = new LabOptions
        {
            ProductFolder = Path.Combine(checkout, "dist"),
            Folders = new Dictionary<string, string>
            {
                [SharedDirectory] = shared.FullName,
                [Programs] = AppContext.BaseDirectory,
            },
        };
        return new(await LabNetwork.CreateAsync(options), shared);
    }

    public static IReadOnlyList<int> WorkersOn(LabHost host) =>
        host.Find(arguments => arguments is [_, "volume-worker", ..]);

    public async Task CreateClusterAsync()
    {
        LabHost[] hosts = [await lab.AddHostAsync("a"), await lab.AddHostAsync("b"), await lab.AddHostAsync("c")];
        Cluster = await LabCluster.CreateAsync(lab, hosts, "standard");
    }

    public async Task CreateVolumeAsync()
    {
        // The lab's disks cannot be reserved.
        await Cluster.CommandAsync(
            Hosts[0],
            ["volume", "create", Volume, "--device", Device, "--path", MountPoint, "--fence", "lease", "--wait"]
        );
        await Cluster.WaitOnlineAsync(Volume, Hosts[0]);
        foreach (var host in Hosts)
            await WaitUntilAsync(host, $"mountpoint -q {MountPoint}");
    }

    public static Task WaitUntilAsync(LabHost host, string test) =>
        Waiting.UntilAsync(
            async () => (await host.RunAsync(["sh", "-c", test], Limit)).ExitCode == 0,
            TimeSpan.FromMinutes(1),
            $"'{test}' to succeed on {host.Name}",
            TimeSpan.FromMilliseconds(200)
        );

    public async ValueTask DisposeAsync()
    {
        await lab.DisposeAsync();
        shared.Delete(recursive: true);
    }
}
