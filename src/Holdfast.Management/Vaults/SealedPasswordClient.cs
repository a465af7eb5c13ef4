using Holdfast.Contracts.Nodes;
using Holdfast.Management.Link;
using Holdfast.Management.People;
using Holdfast.Management.Recoveries;

namespace Holdfast.Management.Vaults;

/// <summary>The sealed passwords, which the agent stores. It audits each call under the caller's name.</summary>
internal sealed class SealedPasswordClient(AgentLink agent)
{
    private readonly FormatGuard _format = new(agent);

    /// <returns>The new reference.</returns>
    public async Task<string> SealAsync(string password, Person by, CancellationToken cancellationToken)
    {
        await _format.RequireAsync("A sealed vault password", cancellationToken);
        var request = new SealPasswordRequest(SealedPassword.NewReference(), password);
        await agent.CallAsync(NodeVaultApi.SealPassword, request, cancellationToken, by.Caller);
        return request.Reference;
    }

    public Task<VaultAccessInfo> RevealAsync(
        VaultRecord vault,
        string purpose,
        Person by,
        CancellationToken cancellationToken
    ) =>
        agent.CallAsync(
            NodeVaultApi.Reveal,
            new VaultAccessRequest(vault.Name, purpose, vault.Location, vault.PasswordFile),
            cancellationToken,
            by.Caller
        );

    public async Task<IReadOnlyList<string>> ListUsersAsync(string reference, CancellationToken cancellationToken) =>
        (
            await agent.CallAsync(
                NodeVaultApi.ListPasswordUsers,
                new SealedPasswordRequest(reference),
                cancellationToken
            )
        ).Roles;

    public Task DeleteAsync(string reference, CancellationToken cancellationToken) =>
        agent.CallAsync(NodeVaultApi.DeletePassword, new SealedPasswordRequest(reference), cancellationToken);
}
