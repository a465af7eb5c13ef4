using System.Globalization;
using Holdfast.TestRunner;

namespace Holdfast.Testing.Tests;

[Tier(Tier.Integration), Area(Area.Tooling)]
public sealed class HungHostTests
{
    // Nothing answers on this connection. The host is the sleep, and its parent waits for the mount.
    private const string Unanswered = """
        exec 3<>/dev/fuse
        mount --internal-only --no-canonicalize -t fuse.hung -o fd=3,rootmode=40000,user_id=0,group_id=0 hung "$0"
        sleep 600 &
        echo $!
        exec stat "$0/file"
        """;

    [RootFact]
    public async Task Killing_a_host_aborts_its_FUSE_connections()
    {
        using var directory = new TempDirectory();
        using var mounts = new MountNamespace();
        using var parent = TestProcess.Start(mounts.Command("sh", "-ec", Unanswered, directory.Path));
        Wait.Until(() => parent.Output.Length > 0 || parent.HasExited, "the mount");

        await new HungHost(int.Parse(parent.Output, CultureInfo.InvariantCulture)).KillAsync();

        (await parent.WaitForExitAsync()).FailedWith("stat:");
    }

    [Fact]
    public async Task A_process_that_has_exited_since_the_listing_is_left_out()
    {
        HungHost host;
        using (var process = TestProcess.Start(new System.Diagnostics.ProcessStartInfo("sleep", "600")))
            host = new(process.Id);

        Assert.Empty(await host.DescribeAsync());
    }
}
