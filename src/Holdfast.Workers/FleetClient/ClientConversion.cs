using System.Text.Json.Nodes;
using Holdfast.Contracts.Client;
using Holdfast.Linux.Files;
using Holdfast.Protection.Machines;

namespace Holdfast.Workers.FleetClient;

/// <summary>Takes the cluster's keys off a machine that joined with <c>--client</c>.</summary>
internal sealed class ClientConversion(string stateDirectory, string node)
{
    /// <summary>Gets what an administrator does next on a cluster node. The last steps name the secrets to rotate.</summary>
    public IReadOnlyList<string> NextSteps =>
        [
            $"Replace the items and jobs of node {node} with fleet items in a policy. Its snapshots stay in their vaults.",
            $"Evict it and rotate the cluster key: holdfast node revoke {node}",
            "Replace the cluster's CA, whose key it could read: holdfast cluster authority replace",
            "Rotate the fleet's secret, then back up the configuration: holdfast fleet rotate-secret",
            "Rotate each vault's password, and the logins of vault servers and S3: holdfast vault rotate",
            "Rotate the passwords of each replicated database: holdfast database rotate",
            "Rotate sealed secrets: holdfast secret list",
            "Rotate the passwords of alert channels, fence devices, iSCSI targets and a shared store or history "
                + "database, the SSO client secret, and users' second factors.",
        ];

    /// <exception cref="HoldfastException"><c>fleet.not-a-client</c>, <c>state.damaged</c>.</exception>
    public static ClientConversion Of(string stateDirectory)
    {
        var node = MachineNode.Read(stateDirectory)
            ?? throw NotAClient(
                $"This machine is in no cluster, or you cannot read {stateDirectory}.",
                "Use sudo, or enroll it: holdfast fleet enroll TOKEN"
            );
        var identity = JsonNode.Parse(File.ReadAllBytes(Path.Join(stateDirectory, "node.json")))!;
        return identity["client"]?.ToJsonString() == "true"
            ? new(stateDirectory, node.Name)
            : throw NotAClient(
                $"Node {node.Name} is a member or witness of cluster {node.Cluster}, not a client.",
                "Nothing was changed."
            );
    }

    /// <summary>A running agent has the keys in memory, and would write them again.</summary>
    /// <exception cref="HoldfastException"><c>fleet.agent-running</c>.</exception>
    public static async Task RequireStoppedAsync(AgentSocket agent, CancellationToken cancellationToken)
    {
        try
        {
            await (await agent.ConnectAsync(cancellationToken)).DisposeAsync();
        }
        catch (HoldfastException error) when (error.Code == "agent.not-running")
        {
            return;
        }

        throw new HoldfastException(
            ErrorKind.Conflict,
            "fleet.agent-running",
            $"An agent is listening on {agent.Path}.",
            "Stop it and its leash, then run this command again."
        );
    }

    /// <summary>Deletes the identity last, so that an interrupted conversion can be repeated.</summary>
    public void RemoveKeys()
    {
        var trust = Path.Join(stateDirectory, "trust");
        if (Directory.Exists(trust))
            Directory.Delete(trust, recursive: true);
        DurableFolder.Sync(stateDirectory);
        File.Delete(Path.Join(stateDirectory, "node.json"));
        DurableFolder.Sync(stateDirectory);
    }

    private static HoldfastException NotAClient(string message, string hint) =>
        new(ErrorKind.Conflict, "fleet.not-a-client", message, hint);
}
