using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;

namespace Holdfast.Management.Tests.Alerts;

/// <summary>A real SMTP server (aiosmtpd) on this machine: with STARTTLS and sign-in, or with neither.</summary>
internal sealed class MailServer : IAsyncDisposable
{
    private readonly TempDirectory _folder;
    private readonly TestProcess _process;

    private MailServer(TempDirectory folder, TestProcess process) => (_folder, _process) = (folder, process);

    public int Port { get; private set; }

    /// <summary>Gets the file with the certificate that it shows; nobody else vouches for it.</summary>
    public string CertificateFile => _folder["crt"];

    public string PasswordFile => _folder["password"];

    public static async Task<MailServer> StartAsync(bool isSecure, bool implicitTls = false)
    {
        var folder = new TempDirectory("holdfast-smtp-");
        var start = new ProcessStartInfo("/usr/bin/python3") { RedirectStandardInput = true, ArgumentList = { Path.Combine(AppContext.BaseDirectory, "Alerts", "smtp_server.py") } };
        if (isSecure)
        {
            using var key = RSA.Create(2048);
            var request = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
            var names = new SubjectAlternativeNameBuilder();
            names.AddDnsName("localhost");
            names.AddIpAddress(IPAddress.Loopback);
            request.CertificateExtensions.Add(names.Build());
            using var certificate = request.CreateSelfSigned(TimeProvider.System.GetUtcNow().AddDays(-1), TimeProvider.System.GetUtcNow().AddDays(1));
            await File.WriteAllTextAsync(folder["crt"], certificate.ExportCertificatePem());
            await File.WriteAllTextAsync(folder["key"], key.ExportPkcs8PrivateKeyPem());
            start.ArgumentList.Add(folder["crt"]);
            start.ArgumentList.Add(folder["key"]);
            if (implicitTls) start.ArgumentList.Add("implicit");
        }

        var server = new MailServer(folder, TestProcess.Start(start));
        await File.WriteAllTextAsync(server.PasswordFile, "pass word\n");
        server.Port = int.Parse(await server.LineAsync(), CultureInfo.InvariantCulture);
        return server;
    }

    /// <summary>The next message that it took.</summary>
    public async Task<JsonElement> NextAsync() => JsonDocument.Parse(await LineAsync()).RootElement;

    public async ValueTask DisposeAsync()
    {
        _process.Input.Close(); // It ends with its input.
        await _process.WaitForExitAsync();
        _process.Dispose();
        _folder.Dispose();
    }

    private async Task<string> LineAsync() => await _process.ReadLineAsync() ?? throw new InvalidOperationException("The mail server ended; is python3-aiosmtpd installed?");
}
