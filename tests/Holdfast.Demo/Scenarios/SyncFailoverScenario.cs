using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using Holdfast.Lab.Observation;
using static Holdfast.Demo.Scenarios.ScenarioSite;

namespace Holdfast.Demo.Scenarios;

/// <summary>
/// A file server role loses power while a sync mirrors a large file from its disk and users save small ones. The
/// transfer is measured at the destination's network interface, so the figures include all protocol overhead.
/// </summary>
internal sealed class SyncFailoverScenario : IScenario
{
    private const string Role = "files";
    private const string Source = "/srv/files/share";
    private const string Copy = $"{SharedDirectory}/branch";
    private const long MiB = 1 << 20;
    private const long LargeFileBytes = 256 * MiB;

    // The bandwidth limit makes the transfer last long enough to be interrupted. The lab's disks cannot be reserved.
    private static readonly string FileServer = $$"""
        roles:
          {{Role}}:
            possible-owners: [a, b]
            resources:
              disk: { type: disk, device: /dev/shared/{{Role}}, target: /srv/files, fence: lease }
        """;

    private static readonly string Mirror = $$"""
        kind: Sync
        name: branch
        rule: mirror
        source: office
        user: root
        bandwidth: 32M
        placement: { preferred: [c] }
        endpoints:
          office: { role: {{Role}}, path: {{Source}} }
          branch: { node: c, path: {{Copy}} }
        """;

    public string Name => "sync-failover";

    public async Task<ScenarioResult> RunAsync(ScenarioSite site)
    {
        var disk = await site.Lab.AddSharedDiskAsync(Role, 512 * MiB);
        var cluster = await site.CreateClusterAsync();
        var destination = cluster.Hosts[2];
        using var observer = new Observer(site.Lab);
        observer.Assign(Role, disk);
        await cluster.ApplyAsync(destination, FileServer);
        var first = await cluster.WaitOnlineAsync(Role);
        site.Say($"Writing {LargeFileBytes / MiB} MiB of random data to the file server on {first.Name}…");
        await ShellAsync(first, $"mkdir {Source} {Copy}; head -c {LargeFileBytes} /dev/urandom >{Source}/large; sync");

        site.Say($"Mirroring it to {destination.Name}, while users save small files…");
        var before = destination.ReceivedBytes;
        await cluster.ApplyAsync(destination, Mirror);
        List<string> saved = [];
        await SaveFilesAsync(first, saved, until: () => destination.ReceivedBytes > before + (LargeFileBytes / 2));
        Check(!Exists(destination, "large"), "the large file arrived before the power cut");

        site.Say($"Half of the file has arrived. Cutting the power of {first.Name}…");
        var cut = BootClock.Now;
        await first.PowerOffAsync();
        var (mounted, resumed) = await TransferResumesAsync(observer, first, destination);
        var second = await cluster.WaitOnlineAsync(Role);
        site.Say($"{second.Name} has taken over. The transfer resumed {Milliseconds(resumed - mounted)} ms later.");
        await SaveFilesAsync(second, saved, until: () => Exists(destination, "large"));
        var resent = Math.Max(0, destination.ReceivedBytes - before - LargeFileBytes);

        site.Say($"The file is complete, with {resent / MiB} MiB sent again. Comparing the copy with the source…");
        await Waiting.UntilAsync(() => saved.All(name => Exists(destination, name)), Limit, "the small files arrive");
        var expected = await ChecksumsAsync(second, Source);
        await Waiting.UntilAsync(
            async () => (await ChecksumsAsync(destination, Copy)).SequenceEqual(expected),
            Limit,
            "the copy matches the source",
            TimeSpan.FromSeconds(1)
        );
        var lost = saved.Count(name => File.ReadAllText(PathOf(destination, name)) != $"{name}\n");
        site.Say($"The large file and {saved.Count - lost} of {saved.Count} small files are intact.");
        return new(resumed - cut, lost, observer.DoubleActive(Role))
        {
            Figures = new Dictionary<string, double>
            {
                ["resumeMs"] = Milliseconds(resumed - mounted),
                ["resentBytes"] = resent,
            },
        };
    }

    /// <summary>Saves files as a careful application does. A file counts once its fsync has returned.</summary>
    private static Task SaveFilesAsync(LabHost server, List<string> saved, Func<bool> until) =>
        Waiting.UntilAsync(
            async () =>
            {
                var name = $"note-{saved.Count}";
                await ShellAsync(server, $"echo {name} >{Source}/{name}; sync {Source}/{name} {Source}");
                saved.Add(name);
                return until();
            },
            Limit,
            "the transfer makes progress",
            TimeSpan.FromMilliseconds(100)
        );

    /// <summary>Returns when another host mounted the disk, and when one more MiB had reached the copy.</summary>
    private static async Task<(TimeSpan Mounted, TimeSpan Resumed)> TransferResumesAsync(
        Observer observer,
        LabHost lost,
        LabHost destination
    )
    {
        OwnershipInterval? Mount() =>
            observer.Facts.FirstOrDefault(fact => fact.Kind == OwnershipKind.Mount && fact.Host != lost.Name);

        await Waiting.UntilAsync(() => Mount() is not null, Limit, "another node mounts the disk");
        var received = destination.ReceivedBytes;
        await Waiting.UntilAsync(() => destination.ReceivedBytes > received + MiB, Limit, "the transfer resumes");
        return (Mount()!.From, BootClock.Now);
    }

    private static async Task<string[]> ChecksumsAsync(LabHost host, string root) =>
        (await ShellAsync(host, $"cd {root}; sha256sum -- * || true")).Split('\n');

    private static string PathOf(LabHost destination, string name) => $"/proc/{destination.InitId}/root{Copy}/{name}";

    private static bool Exists(LabHost destination, string name) => File.Exists(PathOf(destination, name));

    private static double Milliseconds(TimeSpan time) => Math.Round(time.TotalMilliseconds, 1);
}
