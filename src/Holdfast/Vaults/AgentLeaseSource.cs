using Holdfast.Cli.CommandLine;
using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.Nodes;
using Holdfast.Vault.Locks;

namespace Holdfast.Cli.Vaults;

/// <summary>Asks this machine's agent about leases. Without an answer, a command uses ordinary locks.</summary>
internal sealed class AgentLeaseSource(AgentSocket socket, TimeProvider time) : ILeaseSource
{
    // A restore must not wait long for an agent that hangs.
    private static readonly TimeSpan GrantLimit = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan OwnerLimit = TimeSpan.FromSeconds(20);

    /// <summary>Returns null if this machine has no agent.</summary>
    public static NodeLease? Find(Invocation run) =>
        RegisteredVaults.HasAgent(run)
            ? new(new AgentLeaseSource(run.Socket, run.Surroundings.Time), run.Surroundings.Time)
            : null;

    public async Task<(string Party, TimeSpan Left)?> AskAsync(CancellationToken token) =>
        await TryCallAsync(AgentApi.GetLockGrant, GrantLimit, token) is { Party: { } party } grant
            ? (party, TimeSpan.FromSeconds(grant.Seconds))
            : null;

    public async Task<bool> IsOverAsync(string party, CancellationToken token) =>
        await TryCallAsync(AgentApi.GetLockOwner.With("party", party), OwnerLimit, token) is { HasEnded: true };

    private async Task<T?> TryCallAsync<T>(Contract<T> contract, TimeSpan limit, CancellationToken token)
        where T : class
    {
        try
        {
            using var agent = new NodeApiClient(socket, time) { AnswerLimit = limit };
            return await agent.CallAsync(contract, token);
        }
        catch (HoldfastException)
        {
            return null;
        }
    }
}
