using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Hosts;

namespace Holdfast.EndToEnd.Tests.Upgrades;

/// <summary>A service with a client that writes throughout an upgrade, and logs each acknowledged write.</summary>
/// <param name="name">The name of that log in the lab's shared folder.</param>
internal abstract class Workload(ClusterFixture lab, string name)
{
    private HostProcess? _client;

    protected ClusterFixture Lab => lab;

    /// <summary>Gets the log's path on the hosts.</summary>
    protected string Log => $"/opt/beats/{name}";

    protected IReadOnlyList<string> Acknowledged => lab.Lines(name);

    public abstract Task StartAsync();

    /// <summary>Stops the client, and checks that every acknowledged write is there.</summary>
    public abstract Task VerifyAsync();

    /// <summary>Waits until the service has acknowledged further writes.</summary>
    public virtual Task ProgressAsync()
    {
        var before = Acknowledged.Count;
        return lab.UntilAsync(() => Acknowledged.Count > before + 2, $"the client of {name} writes");
    }

    /// <summary>Repeats a shell command on the client with $n = 1, 2 and so on, and logs each success.</summary>
    protected void StartClient(string write) =>
        _client = lab.Lab.Client.Start([
            "sh",
            "-c",
            $"n=0; until test -e {Log}.stop; do n=$((n + 1)); if {write}; then echo $n >>{Log}; fi; sleep 0.3; done",
        ]);

    protected async Task StopClientAsync()
    {
        await File.WriteAllTextAsync(lab.PathOfShared($"{name}.stop"), "");
        await lab.UntilAsync(() => _client!.HasExited, $"the client of {name} stops");
    }

    protected void RequireAcknowledgedIn(string lines, string place)
    {
        if (Acknowledged.Except(lines.Split('\n')).ToList() is [_, ..] lost)
            throw new SafetyViolationException($"{place} lacks acknowledged writes: {string.Join(", ", lost)}");
    }
}
