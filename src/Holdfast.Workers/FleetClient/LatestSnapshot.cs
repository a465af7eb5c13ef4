using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.FleetClient;

/// <summary>Asks the fleet server for <c>latest</c>, because only it knows which backups completed.</summary>
internal static class LatestSnapshot
{
    public static async Task<SnapshotChoice> ResolveAsync(
        MachineDirectory directory,
        string text,
        CancellationToken stop
    )
    {
        var choice = SnapshotChoice.Parse(text);
        if (!choice.IsLatest)
            return choice;
        using var connection = directory.Connect(directory.ReadConfig());
        try
        {
            var id = new KeyValueLines(await connection.SendAsync("/v1/latest", null, stop))["snapshot"]
                ?? throw new HoldfastException(
                    ErrorKind.NotFound,
                    "snapshot.not-found",
                    "This machine has no backup that completed and is intact.",
                    "Give a snapshot's ID. On a cluster node, 'holdfast fleet snapshots NAME' lists them."
                );
            return choice with { Name = id };
        }
        catch (HoldfastException error) when (error.Code == "fleet.not-found")
        {
            return choice; // The server is of an earlier release.
        }
    }
}
