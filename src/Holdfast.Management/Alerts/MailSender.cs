using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Contracts.Alerts;
using MailKit;
using MailKit.Net.Smtp;
using MailKit.Security;
using MimeKit;

namespace Holdfast.Management.Alerts;

/// <summary>Sends notifications by SMTP.</summary>
/// <param name="cluster">The cluster's name, shown in the subject.</param>
public sealed class MailSender(string cluster, TimeProvider time)
{
    private const int MaxSubjectLength = 200;
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <summary>Sends one alert notification.</summary>
    /// <exception cref="AlertDeliveryException">The server did not accept it for every recipient.</exception>
    public async Task SendAsync(MailChannel channel, AlertDelivery delivery, CancellationToken cancellationToken)
    {
        var alert = delivery.Message;
        var subject = AlertText.Headline(cluster, alert);
        if (await SendAsync(channel, delivery.Id, subject, Compose, cancellationToken) is { } rejection)
            throw rejection;

        void Compose(MimeMessage message)
        {
            message.Body = new TextPart("plain")
            {
                Text = AlertText.MailBody(cluster, alert),
                ContentTransferEncoding = ContentEncoding.Base64,
            };
            if (alert.Alert.Length > 0) // One thread per alert.
                message.References.Add($"{alert.Alert}@{message.From.Mailboxes.Single().Domain}");
            message.Headers.Add("X-Holdfast-Alert", alert.Alert.Length > 0 ? alert.Alert : "test");
        }
    }

    /// <summary>Sends a message with any content.</summary>
    /// <param name="id">The same for every retry, so that mail clients can drop duplicates.</param>
    /// <param name="compose">Adds the body.</param>
    /// <returns>Null, or the error for the rejected recipients if others were accepted.</returns>
    /// <exception cref="AlertDeliveryException">The server did not confirm it for any recipient.</exception>
    internal async Task<AlertDeliveryException?> SendAsync(MailChannel channel, string id, string subject, Action<MimeMessage> compose, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(Timeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
        try
        {
            using var message = CreateMessage(channel, id, subject);
            compose(message);
            return await SubmitAsync(channel, message, linked.Token);
        }
        catch (Exception exception)
            when (!cancellationToken.IsCancellationRequested && Describe(exception, channel) is { } reason)
        {
            // Retried, because a password or a server setting can be fixed while the message waits.
            var server = $"{channel.Host}:{channel.Port}";
            throw new AlertDeliveryException($"{server}: {reason.TrimEnd('.')}", permanent: false, exception);
        }
    }

    private static async Task<AlertDeliveryException?> SubmitAsync(MailChannel channel, MimeMessage message, CancellationToken cancellationToken)
    {
        // Never Auto or StartTlsWhenAvailable: both fall back to plain text.
        var security = channel.Security switch
        {
            MailSecurity.None => SecureSocketOptions.None,
            MailSecurity.Tls => SecureSocketOptions.SslOnConnect,
            _ => SecureSocketOptions.StartTls,
        };
        using var client = new AlertSmtpClient(channel.CaFile is { } caFile ? LoadAuthorities(caFile) : null);
        await client.ConnectAsync(channel.Host, channel.Port, security, cancellationToken);
        var password = channel.PasswordFile is { } file
            ? await SecretFile.ReadAsync(file, cancellationToken)
            : channel.Password;
        if (channel.User is { } user && password is not null)
        {
            if (channel.OAuth is { } oauth)
            {
                var token = await OAuthTokenClient.RequestAsync(oauth, password, cancellationToken);
                await client.AuthenticateAsync(new SaslMechanismOAuth2(user, token), cancellationToken);
            }
            else
            {
                await client.AuthenticateAsync(user, password, cancellationToken);
            }
        }

        await client.SendAsync(message, cancellationToken);
        await client.DisconnectAsync(quit: true, cancellationToken);
        return client.Rejection();
    }

    private MimeMessage CreateMessage(MailChannel channel, string id, string subject)
    {
        var from = new MailboxAddress("", channel.From);
        var message = new MimeMessage
        {
            From = { from },
            Subject = string.Concat(subject.EnumerateRunes().Take(MaxSubjectLength)),
            Date = time.GetUtcNow(),
            MessageId = $"{id}@{from.Domain}",
        };
        message.To.AddRange(channel.To.Select(address => new MailboxAddress("", address)));
        message.Headers.Add("Auto-Submitted", "auto-generated"); // Suppresses out-of-office replies (RFC 3834).
        return message;
    }

    private static string? Describe(Exception exception, MailChannel channel) =>
        exception switch
        {
            OperationCanceledException when channel.OAuth is { } oauth =>
                $"no response from it or from {new Uri(oauth.TokenUrl).Host} within {Timeout.TotalSeconds:0} s",
            OperationCanceledException => $"no response within {Timeout.TotalSeconds:0} s",
            SslHandshakeException => $"TLS handshake failed: {exception.GetBaseException().Message}",
            AuthenticationException => $"authentication as {channel.User} failed: {exception.Message}",
            SmtpCommandException rejected => $"{(int)rejected.StatusCode} {rejected.Message}",
            ServiceNotAuthenticatedException => $"the server requires authentication: {exception.Message}",
            ParseException => $"invalid email address: {exception.Message}",
            IOException or SocketException or ProtocolException or NotSupportedException => exception.Message,
            _ => null,
        };

    private static X509Certificate2Collection LoadAuthorities(string file)
    {
        var authorities = new X509Certificate2Collection();
        try
        {
            authorities.ImportFromPemFile(file);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or CryptographicException)
        {
            throw new AlertDeliveryException($"cannot read {file}: {error.Message.TrimEnd('.')}", permanent: false, error);
        }

        return authorities.Count > 0
            ? authorities
            : throw new AlertDeliveryException($"{file} contains no certificate", permanent: false);
    }
}
