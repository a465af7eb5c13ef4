using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using Holdfast.Lab.Observation;
using Xunit;

namespace Holdfast.Lab.Tests;

[Tier(Tier.Lab), Area(Area.Tooling)]
public sealed class StallTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(20);
    private static readonly string OwnPidNamespace = new FileInfo("/proc/self/ns/pid").LinkTarget!;

    [LabFact]
    public async Task Silence_spares_the_second_network_and_a_pause_spares_neither()
    {
        var options = new LabOptions { StateDiskBytes = 64 << 20, SecondSubnet = "10.78.0." };
        await using var lab = await LabNetwork.CreateAsync(options);
        var host = await lab.AddHostAsync("a");
        await host.PowerOnAsync();
        host.Start(["perl", "-e", Servers.Line, "7000", "a"]);
        await Servers.WaitAsync(host, 7000);
        Assert.Equal(["a", "a"], await AskBothAsync());

        await lab.SilenceAsync();
        Assert.Equal(["timeout", "a"], await AskBothAsync());
        await lab.EndSilenceAsync();

        await host.PauseAsync();
        Assert.Equal(["timeout", "timeout"], await AskBothAsync());
        await host.ResumeAsync();
        Assert.Equal(["a", "a"], await AskBothAsync());

        Task<string[]> AskBothAsync() =>
            Task.WhenAll(
                Servers.AskAsync(lab.Client, host.Address, 7000),
                Servers.AskAsync(lab.Client, host.SecondAddress!, 7000)
            );
    }

    [LabFact]
    public async Task A_frozen_process_is_no_owner_until_it_is_thawed()
    {
        const string Group = "/sys/fs/cgroup/product/roles";
        var role = $"mkdir {Group}; echo 0 >{Group}/cgroup.procs; HOLDFAST_ROLE=web exec sleep 1000";
        var options = new LabOptions { StateDiskBytes = 64 << 20, ProductCommand = ["sh", "-c", role] };
        await using var lab = await LabNetwork.CreateAsync(options);
        var host = await lab.AddHostAsync("a");
        using var observer = new Observer(lab);
        await host.PowerOnAsync();
        host.StartProduct();
        await Waiting.UntilAsync(() => observer.Facts is [{ To: null }], Limit, "the process is not seen");

        await host.RunAsync(["sh", "-c", $"echo 1 >{Group}/cgroup.freeze"], Limit);
        await Waiting.UntilAsync(() => observer.Facts is [{ To: not null }], Limit, "the freeze is not seen");

        await host.RunAsync(["sh", "-c", $"echo 0 >{Group}/cgroup.freeze"], Limit);
        await Waiting.UntilAsync(() => observer.Facts is [_, { To: null }], Limit, "the thaw is not seen");
        Assert.Equal(observer.Facts[0].Name, observer.Facts[1].Name);
    }

    [LabFact]
    public async Task The_product_runs_only_in_a_PID_namespace_other_than_the_labs()
    {
        string[] product = ["sh", "-c", "readlink /proc/self/ns/pid >/run/pids; exec sleep 1000"];
        await using var lab = await LabNetwork.CreateAsync(new LabOptions { ProductCommand = product });
        var host = lab.Client;

        host.StartProduct();
        await Waiting.UntilAsync(() => host.Find(command => command is ["sleep", ..]).Count > 0, Limit, "no start");
        var pids = (await host.RunAsync(["cat", "/run/pids"], Limit)).Output.Trim();
        var outside = await host.RunAsync(
            ["env", $"LAB_OUTER_PIDS={pids}", "sh", "-c", LabHost.SupervisorScript],
            Limit
        );

        Assert.StartsWith("pid:[", pids, StringComparison.Ordinal);
        Assert.NotEqual(OwnPidNamespace, pids);
        Assert.Equal(1, outside.ExitCode);
        Assert.Contains("refusing", outside.Output, StringComparison.Ordinal);
        Assert.Contains("--reset-when-stuck", new LabOptions().ProductCommand);
    }
}
