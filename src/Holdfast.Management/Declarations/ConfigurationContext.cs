using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Link;
using Holdfast.Management.People;
using Holdfast.Management.Vaults;

namespace Holdfast.Management.Declarations;

/// <summary>What one export or apply works with. Every change goes through <see cref="Api"/>.</summary>
internal sealed record ConfigurationContext(
    OperationCaller Api,
    AgentLink Agent,
    VaultDesk Vaults,
    PeopleDesk People,
    Person By,
    CancellationToken Cancellation
)
{
    public List<string> Warnings { get; } = [];

    /// <summary>Gets the vaults that may be initialized if they are not registered.</summary>
    public IReadOnlyList<string> NewVaults { get; init; } = [];

    /// <summary>Calls an operation, and keeps its warning.</summary>
    public async Task SaveAsync<TBody>(Contract<TBody, Done> call, TBody body)
    {
        if ((await Api.CallAsync(call, body)).Warning is { } warning)
            Warnings.Add(warning);
    }

    /// <summary>Decrypts a secret of the service; null if there is none.</summary>
    public async Task<string?> OpenAsync(string secret) =>
        (await Agent.CallAsync(DocumentApi.GetSecret.At(secret), Cancellation)).Value;
}
