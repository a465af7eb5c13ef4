using Holdfast.EndToEnd.Tests.Labs;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Disks;

[Collection(SharedByDisks.Name)]
[Tier(Tier.Lab), Area(Area.Cluster)]
public sealed class DeviceClaimTests(ThreeNodesWithDisk lab) : IAsyncLifetime
{
    private const string Device = "/dev/shared/orders";
    private const string Alias = "/dev/shared/alias";

    public async Task InitializeAsync()
    {
        await lab.ReadyAsync();
        foreach (var host in lab.Cluster.Hosts)
            await host.ShellAsync($"ln -sf {Device} {Alias}");
    }

    public Task DisposeAsync() => Task.CompletedTask;

    [ClusterFact]
    public async Task One_disk_under_two_names_is_refused_at_apply_or_else_at_placement()
    {
        var a = lab["a"];
        var both = await a.WriteAsync($"roles:\n{Role("mail", Device, "b")}\n{Role("web", Alias, "b")}");
        Assert.Contains(
            "which mail/disk uses",
            await lab.Cluster.RefusedAsync(a, 2, "declaration.invalid", "apply", "-f", both),
            StringComparison.Ordinal
        );

        // No node checks both of these.
        await lab.Cluster.ApplyAsync(a, $"roles:\n{Role("mail", Device, "b")}\n{Role("web", Alias, "c")}");

        await lab.UntilSafeAsync(
            async () =>
                (await lab.Cluster.CommandAsync(a, "events", "--limit", "200")).Contains(
                    "has the same file system",
                    StringComparison.Ordinal
                ),
            "one role is refused"
        );
        await lab.UntilAsync(
            async () => (await lab.Cluster.RolesAsync(a)).Count(role => role.Text("state") == "online") == 1,
            "the other runs"
        );
    }

    private static string Role(string name, string device, string owner) =>
        $"  {name}: {{ possible-owners: [{owner}], resources: {{ disk: {{ type: disk, device: {device}, target: /srv/{name}, fence: lease }} }} }}";
}
