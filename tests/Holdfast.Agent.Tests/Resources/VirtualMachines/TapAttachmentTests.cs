using Holdfast.Linux.Qemu;

namespace Holdfast.Agent.Tests.Resources.VirtualMachines;

[Tier(Tier.Integration), Area(Area.Volumes)]
public sealed class TapAttachmentTests
{
    private const string Port =
        "ip link add name port address fe:ff:00:00:00:01 mtu 9000 type veth; ip link set dev port master br";

    [RootFact]
    public async Task A_bridge_keeps_its_address_and_MTU_with_and_without_other_ports()
    {
        foreach (var (ports, mtu) in new[] { (Port, "9000"), ("true", "1500") })
        {
            using var network = TestProcess.Start("unshare", "--net", "sh", "-c", "echo ready; exec sleep infinity");
            await network.WaitForOutputAsync("ready");
            await RunAsync("sh", "-ec", $"ip link add name br type bridge; ip tuntap add dev tap mode tap; {ports}");
            var before = await AddressAndMtuAsync();

            foreach (var command in TapAttachment.Plan(await RunAsync(["ip", .. TapAttachment.Query]), "tap", "br")!)
                await RunAsync(["ip", .. command]);

            Assert.Equal(before, await AddressAndMtuAsync());
            Assert.Matches($"mtu {mtu} .*master br ", await RunAsync("ip", "link", "show", "tap"));
            Assert.Null(TapAttachment.Plan(await RunAsync(["ip", .. TapAttachment.Query]), "tap", "lo"));

            Task<string> AddressAndMtuAsync() =>
                RunAsync("sh", "-c", "ip link show dev br | grep -o 'mtu [0-9]*\\|ether [^ ]*'");

            async Task<string> RunAsync(params string[] command) =>
                (await TestProcess.RunAsync("nsenter", [$"--net=/proc/{network.Id}/ns/net", .. command])).Succeeded();
        }
    }
}
