using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using MailKit.Net.Smtp;
using MimeKit;

namespace Holdfast.Management.Alerts;

/// <summary>An SMTP client that can trust a private certificate authority and skips rejected recipients.</summary>
/// <param name="authorities">The certificates to trust, or null for the system's trust store.</param>
internal sealed class AlertSmtpClient(X509Certificate2Collection? authorities) : SmtpClient
{
    private readonly List<(string Address, int Status, string Response)> _rejected = [];

    /// <summary>The error that names the rejected recipients; null if there are none.</summary>
    public AlertDeliveryException? Rejection()
    {
        if (_rejected.Count == 0)
            return null;

        var recipients = _rejected.Select(item => $"{item.Address} ({item.Status} {item.Response})");
        return new AlertDeliveryException(
            $"the mail server rejected {string.Join(", ", recipients)}",
            permanent: _rejected.All(item => item.Status >= 500)
        );
    }

    // By default MailKit abandons the message, so one closed mailbox would silence the alert for everybody.
    protected override void OnRecipientNotAccepted(
        MimeMessage message,
        MailboxAddress mailbox,
        SmtpResponse response
    ) => _rejected.Add((mailbox.Address, (int)response.StatusCode, response.Response));

    protected override void OnNoRecipientsAccepted(MimeMessage message)
    {
        if (Rejection() is { } rejection)
            throw rejection;
    }

    protected override SslClientAuthenticationOptions GetSslClientAuthenticationOptions(
        string host,
        RemoteCertificateValidationCallback remoteCertificateValidationCallback
    )
    {
        // Uses .NET's own validation. Revocation lists are not fetched: cluster nodes often cannot reach them.
        var policy = new X509ChainPolicy { RevocationMode = X509RevocationMode.NoCheck };
        if (authorities is not null)
        {
            policy.TrustMode = X509ChainTrustMode.CustomRootTrust;
            policy.CustomTrustStore.AddRange(authorities);
        }

        return new SslClientAuthenticationOptions { TargetHost = host, CertificateChainPolicy = policy };
    }
}
