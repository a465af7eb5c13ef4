using System.Text.Json;
using Holdfast.Lab.Hosts;

namespace Holdfast.Demo.Mixed;

/// <summary>What a node that has quorum reports at one moment.</summary>
internal sealed record StatusSample(JsonElement Cluster, JsonElement Syncs)
{
    /// <summary>Gets whether the store, every node, every role, the database, the volume and the sync are healthy.</summary>
    public bool IsHealthy =>
        Text(Cluster, "store") == "ok"
        && Items("nodes").All(node => Text(node, "state") == "up")
        && Items("clusterVolumes").All(volume => Text(volume, "state") == "online")
        && Items("roles").All(role => ClaimOf(Text(role, "name")) == true)
        && SyncClaim != false;

    /// <summary>Gets true if the sync is said to be up to date, false if it is said not to run, and otherwise null.</summary>
    public bool? SyncClaim =>
        Text(Syncs.GetProperty("syncs")[0], "state") switch
        {
            "idle" => true,
            "scanning" or "syncing" => null,
            _ => false,
        };

    /// <summary>Asks the hosts in turn; null if none has quorum.</summary>
    public static async Task<StatusSample?> TakeAsync(IEnumerable<LabHost> hosts)
    {
        foreach (var host in hosts.Where(host => host is { IsOn: true, IsPlugged: true }))
        {
            try
            {
                if (
                    await host.LookAsync("cluster") is { } cluster
                    && Text(cluster, "store") != "no-quorum"
                    && Text(cluster, "lease") == "held"
                    && await host.LookAsync("syncs") is { } syncs
                )
                    return new(cluster, syncs);
            }
            catch (InvalidOperationException) when (!host.IsOn)
            {
                // It lost power meanwhile.
            }
        }

        return null;
    }

    public static string Text(JsonElement parent, string name) =>
        parent.TryGetProperty(name, out var value) && value.ValueKind == JsonValueKind.String ? value.GetString()! : "";

    /// <summary>Returns true if a role is said to be online and healthy, false if it is said to be down, and otherwise null.</summary>
    public bool? ClaimOf(string role) =>
        (Text(RoleOf(role), "state"), Text(RoleOf(role), "health")) switch
        {
            ("online", "" or "healthy") => true,
            ("online", "degraded") => null,
            _ => false,
        };

    public string OwnerOf(string role) => Text(RoleOf(role), "owner");

    /// <summary>Lists what is not healthy.</summary>
    public override string ToString() =>
        string.Join(
            "; ",
            Items("roles")
                .Where(role => ClaimOf(Text(role, "name")) != true)
                .Select(role => $"{Text(role, "name")} is {Text(role, "state")}: {Text(role, "reason")}")
                .Concat(Items("warnings").Select(warning => warning.GetString()))
                .Append($"sync: {Text(Syncs.GetProperty("syncs")[0], "reason")}")
        );

    private JsonElement.ArrayEnumerator Items(string name) => Cluster.GetProperty(name).EnumerateArray();

    private JsonElement RoleOf(string name) => Items("roles").Single(role => Text(role, "name") == name);
}
