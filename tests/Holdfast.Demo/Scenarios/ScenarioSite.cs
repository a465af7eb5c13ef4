using Holdfast.Lab;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using Holdfast.Lab.Probing;

namespace Holdfast.Demo.Scenarios;

/// <summary>An empty lab, and the steps that scenarios have in common.</summary>
internal sealed class ScenarioSite(DemoOptions options, LabNetwork lab, DirectoryInfo shared) : IAsyncDisposable
{
    /// <summary>A directory that all hosts see and that no fault affects, like a backup server's export.</summary>
    public const string SharedDirectory = "/srv/shared";

    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    private readonly TimeSpan _started = BootClock.Now;

    public LabNetwork Lab => lab;

    public DemoOptions Options => options;

    /// <summary>Gets the path of <see cref="SharedDirectory"/> on this machine.</summary>
    public string SharedPath => shared.FullName;

    public static async Task<ScenarioSite> CreateAsync(DemoOptions options, IScenario scenario)
    {
        var shared = Directory.CreateTempSubdirectory("holdfast-demo-");
        try
        {
            var lab = await LabNetwork.CreateAsync(
                scenario.Equip(
                    new LabOptions
                    {
                        ProductFolder = Path.Combine(options.Root, "dist"),
                        Folders = new Dictionary<string, string> { [SharedDirectory] = shared.FullName },
                    }
                )
            );
            return new(options, lab, shared);
        }
        catch
        {
            shared.Delete();
            throw;
        }
    }

    /// <summary>Creates a cluster of the hosts a, b and c. Add shared disks to the lab first.</summary>
    /// <param name="profile">The timing profile, unless the user chose one.</param>
    /// <param name="management">The address of the management service, with its prefix length; null for none.</param>
    public async Task<LabCluster> CreateClusterAsync(string profile = "lan", string? management = null)
    {
        Say("Creating a cluster of three nodes…");
        LabHost[] hosts = [await lab.AddHostAsync("a"), await lab.AddHostAsync("b"), await lab.AddHostAsync("c")];
        return await LabCluster.CreateAsync(lab, hosts, options.Profile ?? profile, management: management);
    }

    /// <summary>Runs a shell script that must succeed, and returns its output.</summary>
    public static async Task<string> ShellAsync(LabHost host, string script)
    {
        var result = await host.RunAsync(["sh", "-ec", script], Limit);
        Check(result.ExitCode == 0, $"on {host.Name}, this failed:\n{script}\n{result.Output}");
        return result.Output.Trim();
    }

    /// <summary>Waits until a client has had some requests answered that it sent after this call.</summary>
    public static Task AnsweredAsync(Func<IEnumerable<Probe>> probes, int count = 50)
    {
        var since = BootClock.Now;
        return Waiting.UntilAsync(
            () => probes().Count(probe => probe.IsGood && probe.SentAt > since) >= count,
            Limit,
            "the client gets no answers"
        );
    }

    public static void Check(bool condition, string otherwise)
    {
        if (!condition)
            throw new InvalidOperationException(otherwise);
    }

    /// <summary>Tells the next step. With <c>--json</c>, standard output has only the result.</summary>
    public void Say(string text) =>
        (options.Json ? Console.Error : Console.Out).WriteLine(
            $"{(BootClock.Now - _started).TotalSeconds, 6:0.0} s  {text}"
        );

    public async ValueTask DisposeAsync()
    {
        await lab.DisposeAsync();
        shared.Delete(recursive: true);
    }
}
