using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Holdfast.Agent.Trust;

namespace Holdfast.Management.Tests.Service;

/// <summary>The recovery key and the console certificate over REST.</summary>
[Slow]
[Tier(Tier.Integration), Area(Area.Management)]
public sealed class KeyServiceTests : IAsyncLifetime
{
    private readonly DevService _dev = new();

    public Task InitializeAsync() => _dev.InitializeAsync();

    public Task DisposeAsync() => _dev.DisposeAsync();

    [Fact]
    public async Task Only_administrators_change_the_recovery_key_and_a_second_one_can_be_required()
    {
        const string Password = "a long enough one";
        var key = RecoveryKey.Generate();
        var (path, body) = ($"recovery-key/{key.Fingerprint}", new { publicKey = key.PublicKeyPem, saved = true });
        using var lower = await _dev.WithTokenAsync("operator");
        Assert.Equal(HttpStatusCode.Forbidden, (await lower.RefusedAsync(HttpMethod.Put, path, body)).Status);
        Assert.Equal(
            (HttpStatusCode.BadRequest, "recovery-key.invalid"),
            await _dev.Admin.RefusedAsync(HttpMethod.Put, path, body with { publicKey = key.ExportPrivateKey() })
        );
        Assert.Null(await _dev.FileWithAsync(key.ExportPrivateKey().Split('\n')[1][^16..]));
        await _dev.Admin.PutAsync(path, body);

        await _dev.Admin.PutAsync("people/second", new { level = "admin", password = Password });
        await _dev.RunAsync(0, ["settings", "set", "secondPerson.acts=recovery-key.change"]);
        using var asked = await _dev.Admin.SendAsync(HttpMethod.Delete, path);

        Assert.Equal(HttpStatusCode.Accepted, asked.StatusCode);
        Assert.Equal(key.Fingerprint, (await lower.GetAsync("recovery-key")).GetProperty("fingerprint").GetString());
    }

    [Fact]
    public async Task A_certificate_is_described_without_its_key_and_its_expiry_alert_follows_it()
    {
        var (soon, later) = (Certificate(days: 3), Certificate(days: 300));
        using var lower = await _dev.WithTokenAsync("operator");
        Assert.Equal(
            HttpStatusCode.Forbidden,
            (await lower.RefusedAsync(HttpMethod.Put, "console-certificate", soon)).Status
        );

        await _dev.Admin.PutAsync("console-certificate", soon);

        var shown = await lower.GetAsync("console-certificate");
        Assert.Equal("CN=console", shown.GetProperty("certificate").GetProperty("subject").GetString());
        Assert.DoesNotContain(soon.PrivateKey.Split('\n')[1][^16..], shown.GetRawText());
        await AlertIsOpenAsync(true);
        await _dev.Admin.PutAsync("console-certificate", later);
        await AlertIsOpenAsync(false);
    }

    private static Upload Certificate(int days)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=console", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName("console.example.org");
        request.CertificateExtensions.Add(names.Build());
        var now = TimeProvider.System.GetUtcNow();
        using var certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(days));
        return new(certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem(), "console.example.org");
    }

    private Task<JsonElement> AlertIsOpenAsync(bool isOpen) =>
        _dev.Admin.WaitForAsync("alerts", alerts => alerts.GetRawText().Contains("certificate:console") == isOpen);

    private sealed record Upload(string Certificate, string PrivateKey, string Name);
}
