using System.Security.Cryptography;
using Holdfast.Contracts;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Link;
using Holdfast.Management.Recoveries;
using Microsoft.Extensions.Logging;

namespace Holdfast.Management.Alerts;

/// <summary>
/// The passwords and signing secrets of channels, encrypted with the cluster key. Each value gets a new ID and is
/// saved before its channel, so a change that fails leaves the channel with its previous secret.
/// </summary>
internal sealed partial class ChannelSecrets(AgentLink agent, FormatGuard format, ILogger<ChannelSecrets> logger)
{
    /// <summary>Saves the new secret in a channel, if any, and returns the channel with an ID in its place.</summary>
    /// <exception cref="HoldfastException">Code <c>format.not-yet</c>.</exception>
    public async Task<AlertChannel> SealAsync(AlertChannel channel, CancellationToken cancellationToken)
    {
        if ((channel.Mail?.Password ?? channel.Webhook?.Secret) is not { } secret)
            return channel;
        await format.RequireAsync("A channel with a stored secret", cancellationToken);
        var id = RandomNumberGenerator.GetHexString(24, lowercase: true);
        await agent.CallAsync(DocumentApi.PutSecret.At(NameOf(id)), new ManagementSecret(secret), cancellationToken);
        return channel with
        {
            SecretId = id,
            Mail = channel.Mail is { } mail ? mail with { Password = null } : null,
            Webhook = channel.Webhook is { } webhook ? webhook with { Secret = null } : null,
        };
    }

    /// <summary>Refuses to keep a secret for another channel, or to send a password to another server or account.</summary>
    /// <exception cref="HoldfastException">Code <c>channel.secret-needed</c>.</exception>
    public static void RequireReusable(AlertChannel? present, AlertChannel next)
    {
        if (next.SecretId is null || (present?.SecretId == next.SecretId && HasSameUse(present, next)))
            return;
        throw new HoldfastException(
            ErrorKind.Invalid,
            "channel.secret-needed",
            present?.SecretId == next.SecretId
                ? $"The stored secret of channel {next.Name} belongs to a different server, port, user or type."
                : $"secretId: channel {next.Name} has no such secret.",
            "Nothing was changed. Enter the password or secret again."
        );
    }

    /// <summary>Whether two channels would send their secret to the same server, for the same account.</summary>
    public static bool HasSameUse(AlertChannel present, AlertChannel next)
    {
        return UseOf(present) == UseOf(next);

        static (bool, string?, int?, string?, string?) UseOf(AlertChannel channel) =>
            (
                channel.Webhook is not null,
                channel.Mail?.Host,
                channel.Mail?.Port,
                channel.Mail?.User,
                RecipientOf(channel)
            );

        // A signing secret never leaves the cluster, but these secrets are sent as they are.
        static string? RecipientOf(AlertChannel channel) =>
            channel.Webhook is { Format: WebhookFormat.Ntfy or WebhookFormat.PagerDuty } webhook
                ? $"{webhook.Format} {new Uri(webhook.Url).GetLeftPart(UriPartial.Authority)}"
                : channel.Mail?.OAuth?.TokenUrl;
    }

    /// <summary>Decrypts the secret of a channel; null if it has none.</summary>
    /// <exception cref="AlertDeliveryException">The secret is missing or cannot be read now.</exception>
    public async Task<string?> OpenAsync(AlertChannel channel, CancellationToken cancellationToken)
    {
        if (channel.SecretId is not { } id)
            return null;
        try
        {
            return (await agent.CallAsync(DocumentApi.GetSecret.At(NameOf(id)), cancellationToken)).Value
                ?? throw new AlertDeliveryException("its stored secret is missing; enter it again", permanent: false);
        }
        catch (HoldfastException error) when (error is not AlertDeliveryException)
        {
            var reason = $"its stored secret cannot be read: {error.Message.TrimEnd('.')}";
            throw new AlertDeliveryException(reason, permanent: false, error);
        }
    }

    /// <summary>Deletes a secret that no channel uses. A failure leaves it encrypted in the store, and is logged.</summary>
    public async Task DeleteAsync(string? id, CancellationToken cancellationToken)
    {
        if (id is null)
            return;
        try
        {
            await agent.CallAsync(DocumentApi.PutSecret.At(NameOf(id)), new ManagementSecret(null), cancellationToken);
        }
        catch (HoldfastException error)
        {
            LogNotDeleted(logger, id, error.Message);
        }
    }

    public static string NameOf(string id) => "channel-" + id;

    [LoggerMessage(6319, LogLevel.Warning, "Cannot delete the unused channel secret {Id}: {Reason}")]
    private static partial void LogNotDeleted(ILogger logger, string id, string reason);
}
