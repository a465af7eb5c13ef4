using System.Text.Json;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Hosts;

namespace Holdfast.EndToEnd.Tests.Volumes;

/// <summary>A shared volume on the lab's disk. Its name sorts last, so that its dependents are deleted first.</summary>
internal sealed class LabVolume(ClusterFixture lab)
{
    public const string Name = "vol";
    public const string Path = "/srv/data";
    public const string Device = "/dev/shared/orders";

    public static string Declaration(
        string properties = "",
        string owners = "preferred-owners: [a]",
        string fence = "lease"
    ) =>
        $$"""
            roles:
              {{Name}}:
                {{owners}}
                resources:
                  disk: { type: disk, device: {{Device}}, fence: {{fence}} }
                  volume: { type: shared-volume, path: {{Path}}, {{properties}} }
            """;

    /// <summary>Replaces the ext4 of a new lab disk, which must have 300 MiB.</summary>
    public static Task FormatAsXfsAsync(LabHost host) => host.ShellAsync($"mkfs.xfs -q -f -K {Device}");

    /// <summary>Creates it, attached to a, and removes the files of earlier tests.</summary>
    public async Task CreateAsync(
        string properties = "",
        string owners = "preferred-owners: [a]",
        string fence = "lease"
    )
    {
        await lab.Cluster.ApplyAsync(lab["a"], Declaration(properties, owners, fence));
        foreach (var host in lab.Cluster.Hosts)
            await UntilAsync("a=attached b=online c=online", host);
        await lab["b"].ShellAsync($"find {Path} -mindepth 1 -maxdepth 1 ! -name lost+found -exec rm -rf {{}} +");
    }

    /// <summary>Waits for the states of all mounts, such as <c>a=attached b=online c=online</c>.</summary>
    public Task UntilAsync(string states, LabHost? asked = null) =>
        lab.UntilAsync(
            async () =>
                await (asked ?? lab["b"]).LookAsync($"shared-volumes/{Name}") is { } volume
                && StatesOf(volume) == states,
            $"the volume is {states}"
        );

    public Task MoveAsync(string to) =>
        lab.Cluster.CommandAsync(lab["b"], "volume", "move", Name, "--to", to, "--wait");

    public static async Task<bool> IsMountedAsync(LabHost host) =>
        (await host.ShellAsync("cat /proc/self/mountinfo")).Contains($" {Path} ", StringComparison.Ordinal);

    /// <summary>The process of a host that mounts the volume, or serves it.</summary>
    public static int WorkerOn(LabHost host, string kind) =>
        host.Find(arguments => arguments is [_, "volume-worker", var found, ..] && found == kind).Single();

    private static string StatesOf(JsonElement volume) =>
        string.Join(
            ' ',
            volume.GetProperty("mounts").EnumerateArray().Select(one => $"{one.Text("node")}={one.Text("state")}")
        );
}
