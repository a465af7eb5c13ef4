using Holdfast.Demo.Replication;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using static Holdfast.Demo.Scenarios.ScenarioSite;

namespace Holdfast.Demo.Mixed;

/// <summary>One fault of the mixed scenario.</summary>
/// <param name="Description">What happens, for the timeline.</param>
/// <param name="InjectAsync">Injects it, and removes its cause again.</param>
internal sealed record MixedFault(string Description, Func<Task> InjectAsync)
{
    /// <summary>Gets the node whose roles may restart.</summary>
    public string? TouchedNode { get; init; }

    /// <summary>Gets the role that may restart wherever it runs.</summary>
    public string? TouchedRole { get; init; }
}

/// <summary>Creates the faults of the mixed scenario. A seed decides each choice, except the timing against the product.</summary>
internal sealed class MixedFaults(LabCluster cluster, HoldfastDatabase database, IReadOnlyList<string> movable)
{
    public const string Stall = "stall";

    public static IReadOnlyList<string> Kinds { get; } =
    ["power-cut", "partition", Stall, "move", "maintenance", "kill-agent", "full-disk"];

    public MixedFault Create(string kind, Random random, StatusSample status)
    {
        var host = cluster.Hosts[random.Next(cluster.Hosts.Count)];
        var seconds = random.Next(5, 26);
        var role = movable[random.Next(movable.Count)];
        Task Hold() => Task.Delay(TimeSpan.FromSeconds(seconds), TimeProvider.System);
        MixedFault Lasting(string what, Func<Task> begin, Func<Task> end) => new($"{what} for {seconds} s", async () =>
            {
                await begin();
                await Hold();
                await end();
            });

        return kind switch
        {
            "power-cut" => Lasting($"{host.Name} loses power", host.PowerOffAsync, host.PowerOnAsync) with
            {
                TouchedNode = host.Name,
            },
            "partition" => Lasting($"{host.Name} is cut off", host.PullCableAsync, host.PlugCableAsync) with
            {
                TouchedNode = host.Name,
            },
            Stall => Lasting("the whole network stalls", cluster.Lab.SilenceAsync, cluster.Lab.EndSilenceAsync),
            "maintenance" => Lasting(
                $"{host.Name} is drained",
                () => cluster.CommandAsync(host, "node", "drain", host.Name),
                () => cluster.CommandAsync(host, "node", "resume", host.Name)
            ) with
            {
                TouchedNode = host.Name,
            },
            "full-disk" => Lasting(
                $"the database disk of {host.Name} is full",
                () => FillAsync(host),
                () => EmptyAsync(host)
            ) with
            {
                TouchedRole = HoldfastDatabase.Role,
            },
            "kill-agent" => new($"the agent of {host.Name} is killed", async () =>
            {
                host.Send(host.Find(ProductProcess.Agent)[0], Signal.Kill);
                await Hold();
            }),
            _ => Move(
                role,
                cluster
                    .Hosts.SkipWhile(other => other != host)
                    .Concat(cluster.Hosts)
                    .First(other => other.Name != status.OwnerOf(role))
            ),
        };
    }

    private static Task<string> EmptyAsync(LabHost host) => ShellAsync(host, $"rm {DatabaseSite.DataMount}/filler");

    private MixedFault Move(string role, LabHost target) =>
        new($"{role} moves to {target.Name}", () => cluster.MoveAsync(target, role, target.Name))
        {
            TouchedRole = role,
        };

    private async Task FillAsync(LabHost host)
    {
        const string Filler = $"{DatabaseSite.DataMount}/filler";
        await ShellAsync(host, $"fallocate --length 1T {Filler} || cat /dev/zero >>{Filler} || true");

        // Preallocated WAL segments hide a full disk, so use them up.
        foreach (var member in cluster.Hosts.SelectMany(member => Enumerable.Repeat(member, 4)))
            await database.TryQueryAsync(member, "select pg_logical_emit_message(false, 'lab', ''), pg_switch_wal()");
    }
}
