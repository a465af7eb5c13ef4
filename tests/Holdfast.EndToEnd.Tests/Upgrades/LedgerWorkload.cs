using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;

namespace Holdfast.EndToEnd.Tests.Upgrades;

/// <summary>A role with a shared disk and a virtual address.</summary>
internal sealed class LedgerWorkload(ClusterFixture lab) : Workload(lab, "ledger")
{
    private HostProcess? _writer;

    public override async Task StartAsync()
    {
        await Lab.Cluster.ApplyAsync(Lab["a"], UpgradeSteps.Ledger);
        await Lab.OnlineAsync("ledger");
        _writer = Lab.Lab.Client.Start(["perl", "/opt/services/writer.pl", "10.77.0.180", "7180", Log]);
    }

    public override async Task VerifyAsync()
    {
        Lab.Lab.Client.Send(_writer!.Id!.Value, Signal.Kill);
        await _writer.WaitForExitAsync();
        var owner = await Lab.OnlineAsync("ledger");
        RequireAcknowledgedIn(await owner.ShellAsync($"cat {UpgradeSteps.Data}"), "The ledger");
    }
}
