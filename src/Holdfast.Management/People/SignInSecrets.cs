using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Users;
using Holdfast.Management.Link;
using Microsoft.Extensions.Logging;

namespace Holdfast.Management.People;

/// <summary>TOTP seeds and client secrets, sealed with the cluster key.</summary>
internal sealed partial class SignInSecrets(AgentLink agent, ILogger<SignInSecrets> logger)
{
    // A restore of the cluster configuration treats secrets with this prefix like document people.
    private const string Prefix = "sign-in-";

    public static string NameOfSeed(string factorId) => $"{Prefix}totp-{factorId}";

    /// <summary>The name depends on the issuer and client, so a secret cannot be sent to another provider.</summary>
    public static string NameOfClient(string issuer, string clientId) =>
        $"{Prefix}client-{Secrets.HashOf($"{issuer}\n{clientId}")[..32]}";

    public static string NameOfClient(SsoSettings sso) => NameOfClient(sso.Issuer, sso.ClientId);

    public Task SaveAsync(string name, string value, CancellationToken cancellationToken) =>
        agent.CallAsync(DocumentApi.PutSecret.At(name), new ManagementSecret(value), cancellationToken);

    public async Task<string?> FindAsync(string name, CancellationToken cancellationToken) =>
        (await agent.CallAsync(DocumentApi.GetSecret.At(name), cancellationToken)).Value;

    /// <summary>Deletes an unused secret. A failure leaves it sealed in the store, and is logged.</summary>
    public async Task DeleteAsync(string name, CancellationToken cancellationToken)
    {
        try
        {
            await agent.CallAsync(DocumentApi.PutSecret.At(name), new ManagementSecret(null), cancellationToken);
        }
        catch (HoldfastException error)
        {
            LogNotDeleted(logger, name, error.Message);
        }
    }

    [LoggerMessage(6800, LogLevel.Warning, "Cannot delete the unused secret {Name}: {Reason}")]
    private static partial void LogNotDeleted(ILogger logger, string name, string reason);
}
