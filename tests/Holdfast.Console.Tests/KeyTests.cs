using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Agent.Trust;
using Microsoft.Playwright;

namespace Holdfast.Console.Tests;

[Slow]
[Collection(BrowserCollection.Name)]
[Tier(Tier.Integration), Area(Area.Management)]
public sealed class KeyTests(Browser browser)
{
    [ConsoleFact]
    public async Task A_recovery_key_is_downloaded_read_back_and_set_without_sending_its_private_half()
    {
        using var directory = new TempDirectory();
        await using var window = await browser.SignedInAsync();
        var page = window.Page;
        await window.GoAsync("/settings", "Settings");
        await window.PressAsync("Set recovery key…");
        var download = await page.RunAndWaitForDownloadAsync(() => window.PressAsync("Download a new key"));
        await download.SaveAsAsync(directory["office.key"]);
        var key = Assert.Single(RecoveryKey.ParsePrivate(await File.ReadAllTextAsync(directory["office.key"]), "It"));

        await page.GetByLabel("Saved key file").SetInputFilesAsync(directory["office.key"]);
        await window.SeesAsync(key.Fingerprint);
        await Assertions.Expect(page.GetByRole(AriaRole.Button, new() { Name = "Set key" })).ToBeDisabledAsync();
        await page.GetByLabel("The key is stored outside the cluster").CheckAsync();
        await window.CheckLayoutAsync("recovery-key");
        var request = await page.RunAndWaitForRequestAsync(
            () => window.PressAsync("Set key"),
            one => one.Method == "PUT"
        );

        Assert.DoesNotContain("PRIVATE", request.PostData);
        await window.SeesAsync("are sealed to this key");
        await window.PressAsync("Remove recovery key…");
        await window.PressAsync("Remove");
        await window.SeesAsync("No key is set");
        await window.SeesAsync(key.Fingerprint);
    }

    [ConsoleFact]
    public async Task A_certificate_is_refused_for_another_name_then_set_shown_as_text_and_removed()
    {
        using var directory = new TempDirectory();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=\"<b>site</b>\"", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName("console.example.org");
        request.CertificateExtensions.Add(names.Build());
        var now = TimeProvider.System.GetUtcNow();
        using var certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(300));
        await File.WriteAllTextAsync(directory["site.crt"], certificate.ExportCertificatePem());
        await File.WriteAllTextAsync(directory["site.key"], key.ExportPkcs8PrivateKeyPem());
        await using var window = await browser.SignedInAsync();
        var page = window.Page;
        await window.GoAsync("/settings", "Settings");

        await window.PressAsync("Set certificate…");
        await page.GetByLabel("Certificate file").SetInputFilesAsync(directory["site.crt"]);
        await page.GetByLabel("Private key file").SetInputFilesAsync(directory["site.key"]);
        await window.PressAsync("Set certificate");
        await window.SeesAsync("It names console.example.org");
        await window.CheckLayoutAsync("console-certificate");
        await page.GetByLabel("Host name").FillAsync("console.example.org");
        await window.PressAsync("Set certificate");

        await window.SeesAsync(certificate.GetCertHashString(HashAlgorithmName.SHA256));
        await window.SeesAsync("<b>site</b>");
        await window.PressAsync("Remove certificate…");
        await window.PressAsync("Remove");
        await window.SeesAsync("No certificate is set");
    }
}
