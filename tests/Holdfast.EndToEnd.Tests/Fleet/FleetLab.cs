using Holdfast.EndToEnd.Tests.Labs;

namespace Holdfast.EndToEnd.Tests.Fleet;

/// <summary>Three nodes with a fleet server on a shared disk, a policy for all machines, and two spare hosts.</summary>
public sealed class FleetLab() : ClusterFixture(["a", "b", "c"], spares: ["web", "laptop"], profile: "wan")
{
    public const string Role = "fleet";

    /// <summary>Waits until node a reaches the fleet server.</summary>
    public Task ServerAnswersAsync() => AnswersAsync("fleet");

    protected override Task PrepareAsync()
    {
        Management = $"{Subnet}200/24";
        return Lab.AddSharedDiskAsync(Role, 512 << 20);
    }

    protected override async Task FinishAsync()
    {
        await Cluster.ApplyAsync(
            this["a"],
            $$"""
            roles:
              {{Role}}:
                possible-owners: [b, c]
                resources:
                  disk: { type: disk, device: /dev/shared/{{Role}}, target: /srv/fleet, fence: lease }
                  address: { type: ip-address, address: {{Subnet}}201/24 }
                  server: { type: fleet-server, path: /srv/fleet, depends-on: [disk, address] }
            """
        );
        await OnlineAsync(Role);
        await AnswersAsync("policy");
        await Cluster.ApplyAsync(
            this["a"],
            """
            kind: Policy
            name: office
            fleet: [{ machines: "*", command: sh /srv/dump.sh, file: dump }]
            schedule: on-demand
            """
        );
    }

    private Task AnswersAsync(string group) =>
        UntilAsync(
            async () => await Cluster.TryQueryAsync(this["a"], group, "list") is not null,
            $"'{group} list' succeeds"
        );
}
