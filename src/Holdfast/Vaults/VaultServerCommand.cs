using System.CommandLine;
using System.Net;
using Holdfast.Cli.CommandLine;
using Holdfast.Vault.Serving;

namespace Holdfast.Cli.Vaults;

/// <summary><c>holdfast vault-server</c></summary>
internal static class VaultServerCommand
{
    private const int DefaultPort = 8000; // rest-server's.

    public static Verb Create()
    {
        var listen = new Option<string[]>("--listen")
        {
            Description = $"Where to listen: ADDRESS:PORT, or :PORT for all addresses. The default is 127.0.0.1:{DefaultPort}.",
            HelpName = "ADDRESS",
        };
        var data = new Option<string>("--data") { Description = "Existing directory that contains the vaults.", HelpName = "DIR", Required = true };
        var appendOnly = new Option<bool>("--append-only") { Description = "Allow deleting only locks, so that a compromised client cannot delete backups." };
        var quota = new Option<long?>("--quota")
        {
            Description = "Total size limit, such as 500G or 2T. Locks and indexes may exceed it by 5%, so that a full vault can be pruned.",
            HelpName = "SIZE",
            CustomParser = result =>
            {
                if (ByteSize.TryParse(result.Tokens[0].Value, out var bytes) && bytes > 0) return bytes;
                result.AddError($"--quota '{result.Tokens[0].Value}' is not a size such as 500G");
                return null;
            },
        };
        var certificate = new Option<string?>("--tls-cert") { Description = "Server certificate chain (PEM).", HelpName = "FILE" };
        var key = new Option<string?>("--tls-key") { Description = "The certificate's key, as PEM. The default is the same file.", HelpName = "FILE" };
        var users = Arguments.Text("--users",
            "Users file; see 'holdfast vault-server user'. Without it, only you and root can connect, on loopback.",
            "FILE");
        var noAuth = new Option<bool>("--no-auth")
        {
            Description = "Serve without --users. Anyone who can connect can read and change all vaults.",
        };
        return new Verb("vault-server", "Serve vaults to restic and Holdfast over restic's REST protocol.",
            "holdfast vault-server --data /srv/vaults --listen 10.0.0.5:8000 --tls-cert /etc/vaults.pem --users /etc/vaults.users --append-only",
            "holdfast vault-server --data /srv/vaults --quota 2T")
            { listen, data, appendOnly, quota, certificate, key, users, noAuth, VaultServerUserCommand.Create() }
            .Does((run, cancellationToken) =>
            {
                if (run.Get(key) is not null && run.Get(certificate) is null) throw new UsageException("certificate-missing", "--tls-key is given without --tls-cert.", "Give both, or the certificate alone when its file has the key too.");
                var options = new VaultServerOptions
                {
                    Listen = run.Get(listen) is { Length: > 0 } places ? [.. places.Select(Place)] : [new IPEndPoint(IPAddress.Loopback, DefaultPort)],
                    DataDirectory = Path.GetFullPath(run.Get(data)),
                    AppendOnly = run.Get(appendOnly),
                    QuotaBytes = run.Get(quota),
                    CertificateFile = run.Get(certificate),
                    KeyFile = run.Get(key),
                    UsersFile = run.Get(users),
                    NoAuth = run.Get(noAuth),
                };
                var exposed = options.Listen.FirstOrDefault(place => !IPAddress.IsLoopback(place.Address));
                if (options is { UsersFile: not null, NoAuth: true })
                    throw new UsageException("option-conflict", "--no-auth contradicts --users.", "Remove one.");
                if (exposed is not null && options is { UsersFile: null, NoAuth: false })
                {
                    throw new UsageException("auth-required",
                        $"Anyone who can reach {exposed} could read and change all vaults.",
                        "Add --users, or accept that with --no-auth.");
                }

                if (exposed is not null && options is { UsersFile: not null, CertificateFile: null })
                {
                    run.Report.Warn("passwords are sent unencrypted: give a certificate with --tls-cert.");
                }

                return VaultServerEntry.RunAsync(options, run, cancellationToken);
            });
    }

    internal static IPEndPoint Place(string text)
    {
        var written = text.StartsWith(':') ? "[::]" + text : text;
        // Without a port the parser takes 0, which would be any free one: nobody means that.
        return IPEndPoint.TryParse(written, out var place) && written.EndsWith($":{place.Port}", StringComparison.Ordinal)
            ? place
            : throw new UsageException("address-invalid", $"'{text}' is not a valid listen address.", $"Write 10.0.0.5:{DefaultPort}, [fd00::5]:{DefaultPort} or :{DefaultPort}.");
    }
}
