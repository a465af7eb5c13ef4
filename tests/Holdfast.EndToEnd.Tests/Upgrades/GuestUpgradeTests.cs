using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.EndToEnd.Tests.Types;
using Holdfast.Lab.Clusters;
using Xunit;
using static Holdfast.EndToEnd.Tests.Labs.UpgradeSteps;

namespace Holdfast.EndToEnd.Tests.Upgrades;

[Collection(Alone.Name)]
[Slow]
[Tier(Tier.Lab), Area(Area.Upgrade)]
public sealed class GuestUpgradeTests : IAsyncLifetime
{
    private const int Current = 2;

    private readonly ReleasedCluster _lab = new();

    public Task InitializeAsync() => _lab.InitializeAsync();

    public Task DisposeAsync() => _lab.DisposeAsync();

    [ClusterFact]
    public async Task A_guest_of_the_release_is_adopted_and_migrates_between_released_and_upgraded_nodes()
    {
        var (guest, a, b) = (new LabGuest(_lab, "/opt/beats"), _lab["a"], _lab["b"]);
        await guest.StartAsync("disk-bus: virtio, network: user, vnc: '127.0.0.1:5901'");
        await MoveAsync("b"); // Its qemu now has the TLS settings of the release.

        await InstallAsync(Current, b);
        await _lab.ReplaceAgentAsync(b, LabGuest.Name); // The standby is still the release's.
        await _lab.OnlineAsync(LabGuest.Name, b);
        await _lab.ReplaceAgentAsync(b, LabGuest.Name);
        await guest.CountsAsync(boots: 1);

        Assert.True((await guest.ShowAsync()).GetProperty("hasConsole").GetBoolean());
        await MoveAsync("c");
        await MoveAsync("b");
        Assert.True((await guest.ShowAsync()).GetProperty("hasConsole").GetBoolean());
        await MoveAsync("a");

        async Task MoveAsync(string to)
        {
            await _lab.OnlineAsync(LabGuest.Name);
            await _lab.Cluster.MoveAsync(a, LabGuest.Name, to);
            await guest.CountsAsync(boots: 1);
        }
    }
}
