using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.EndToEnd.Tests.Syncs;

namespace Holdfast.EndToEnd.Tests.Upgrades;

/// <summary>A multi-way sync between b and c, whose client creates a file at each endpoint per write.</summary>
internal sealed class SyncWorkload(ClusterFixture lab) : Workload(lab, "synced")
{
    private const string Name = "projects";
    private static readonly string[] Endpoints = ["east", "west"];

    private LabSync Sync => new(Lab, Name);

    public override async Task StartAsync()
    {
        var (east, west) = (Sync.Folder("east"), Sync.Folder("west"));
        await Lab["a"].ShellAsync($"mkdir -p {east} {west}");
        await Sync.ApplyAsync(
            $$"""
            rule: multi-way
            user: root
            endpoints:
              east: { node: b, path: {{east}} }
              west: { node: c, path: {{west}} }
            """
        );
        StartClient($"echo $n >{east}/east-$n && echo $n >{west}/west-$n");
    }

    public override async Task ProgressAsync()
    {
        await base.ProgressAsync();
        var write = Acknowledged[^1];
        await Safety.CheckAsync(() =>
            Sync.UntilAsync(() => Task.FromResult(HasArrived(write)), $"write {write} is at both endpoints")
        );
    }

    public override async Task VerifyAsync()
    {
        await StopClientAsync();
        await Safety.CheckAsync(() =>
            Sync.UntilAsync(() => Task.FromResult(Acknowledged.All(HasArrived)), "every write is at both endpoints")
        );
        var conflicts = Directory.GetFiles(Lab.PathOfShared(Name), "*.conflict-*", SearchOption.AllDirectories);
        if (conflicts.Length > 0)
            throw new SafetyViolationException($"Files with one writer conflict: {string.Join(", ", conflicts)}");
    }

    private bool HasArrived(string write) =>
        Endpoints
            .SelectMany(_ => Endpoints, (endpoint, origin) => $"{Name}/{endpoint}/{origin}-{write}")
            .All(file => Lab.Lines(file).SequenceEqual([write]));
}
