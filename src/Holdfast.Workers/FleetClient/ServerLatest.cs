using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Workers.FleetClient;

/// <summary>Asks the fleet server for <c>latest</c>, because only it knows which backups completed.</summary>
internal static class ServerLatest
{
    public static async Task<SnapshotChoice> ResolveAsync(
        MachineDirectory directory,
        string text,
        Action<string> warn,
        CancellationToken stop
    )
    {
        var choice = SnapshotChoice.Parse(text);
        if (!choice.IsLatest)
            return choice;
        using var connection = directory.Connect(directory.ReadConfig());
        try
        {
            var path = $"/v1/latest?directory={Uri.EscapeDataString(ByteText.ToPrintable(choice.Path))}";
            var answer = new KeyValueLines(await connection.SendAsync(path, null, stop));
            foreach (var warning in answer.All("warning"))
                warn(warning);
            var id = answer["snapshot"]
                ?? throw new HoldfastException(
                    ErrorKind.NotFound,
                    "snapshot.not-found",
                    "This machine has no matching backup that completed and is intact.",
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
