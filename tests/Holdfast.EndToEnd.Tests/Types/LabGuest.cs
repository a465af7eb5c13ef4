using System.Text.Json;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.EndToEnd.Tests.Volumes;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Types;

/// <summary>The role <c>vm</c> with a <see cref="CountingGuest"/>, whose disk only root can open.</summary>
internal sealed class LabGuest(ClusterFixture lab, string directory = LabVolume.Path)
{
    public const string Name = "vm";

    private const string Keys = "/opt/beats/serial-input";

    public string Disk => $"{directory}/disk.img";

    public string Declaration(string keys = "disk-bus: virtio") =>
        $$"""
            roles:
              {{Name}}:
                preferred-owners: [a]
                shared-volumes: [{{(directory == LabVolume.Path ? LabVolume.Name : "")}}]
                resources:
                  guest: { type: virtual-machine, disks: {{Disk}}, memory: 16M, cpus: 1, accel: tcg, stop-timeout: 3s, {{keys}} }
            """;

    /// <summary>Boots it on a, from a sparse disk of 64 MiB.</summary>
    public async Task StartAsync(string keys = "disk-bus: virtio", string script = CountingGuest.Script)
    {
        await lab["a"]
            .ShellAsync($"cd /tmp\n{script}\ninstall -m 600 disk.img {Disk}; truncate -s 64M {Disk}; sync {Disk}");
        await lab.Cluster.ApplyAsync(lab["a"], Declaration(keys));
        await lab.OnlineAsync(Name, lab["a"]);
        await CountsAsync(boots: 1);
    }

    /// <summary>Waits until it runs after so many boots, and requires that it has seen no error.</summary>
    public async Task CountsAsync(int boots)
    {
        var guest = await ReadAsync();
        await lab.UntilAsync(async () => (guest = await ReadAsync()).Boots >= boots, "the guest boots");
        var before = guest.Count;
        await lab.UntilAsync(async () => (guest = await ReadAsync()).Count >= before + 3, "the guest counts");
        Assert.Equal((boots, 0), (guest.Boots, guest.Conflicts));
    }

    /// <summary>Runs <c>holdfast vm console</c> until <see cref="TypeAsync"/> sends the escape key.</summary>
    public async Task<HostProcess> OpenConsoleAsync(LabHost host)
    {
        await host.ShellAsync($"rm -f {Keys}; mkfifo {Keys}; : >/opt/beats/serial");
        var console = host.Start(["sh", "-c", $"exec holdfast vm console {Name} <>{Keys} >>/opt/beats/serial 2>&1"]);
        await ShowsAsync("Connected to");
        return console;
    }

    public Task TypeAsync(char key) => lab["a"].ShellAsync($"printf '{key}' 1<>{Keys}");

    public Task ShowsAsync(string text) =>
        lab.UntilAsync(
            () => File.ReadAllText(lab.PathOfShared("serial")).Contains(text, StringComparison.Ordinal),
            $"the console shows {text}"
        );

    public async Task CloseAsync(HostProcess console)
    {
        await TypeAsync('\x1d');
        await lab.UntilAsync(() => console.HasExited, "the console ends");
        Assert.Equal(0, await console.WaitForExitAsync());
    }

    public Task IsAsync(string state, string reason = "") =>
        lab.UntilAsync(
            async () =>
                await lab.Cluster.RoleAsync(lab["b"], Name) is var role
                && role.Text("state") == state
                && role.Text("reason").Contains(reason, StringComparison.Ordinal),
            $"the role is {state}: {reason}"
        );

    public Task ToldAsync(string text) =>
        lab.UntilAsync(
            async () =>
                (
                    await lab.Cluster.CommandAsync(lab["b"], "events", "--role", Name, "--limit", "200", "--json")
                ).Contains(text, StringComparison.Ordinal),
            $"the events have {text}"
        );

    public Task<JsonElement> ShowAsync() => lab.Cluster.QueryAsync(lab["b"], "vm", "show", Name);

    private async Task<CountingGuest> ReadAsync() =>
        CountingGuest.Parse(Convert.FromBase64String(await lab["a"].ShellAsync($"head -c 1024 {Disk} | base64")));
}
