using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Cli.Output;
using Holdfast.Contracts;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Keys;
using Holdfast.Linux.Files;

namespace Holdfast.Cli.Clusters;

/// <summary><c>holdfast cluster certificate</c></summary>
internal static class CertificateCommands
{
    public static VerbGroup Create() =>
        new(
            "certificate",
            "Use your own TLS certificate for the console and the REST API.",
            "holdfast cluster certificate set fullchain.pem --key privkey.pem --name holdfast.example.org",
            "holdfast cluster certificate show"
        )
        {
            Set(),
            new Verb(
                "show",
                "Show the console certificate, and which certificate each node serves.",
                "holdfast cluster certificate show"
            ).Does((run, stop) => run.ShowAsync(ConsoleCertificateApi.Get, status => Write(status, run.Report), stop)),
            Remove(),
        };

    private static Verb Set()
    {
        var file = new Argument<string>("FILE")
        {
            Description = "The server's certificate, followed by its intermediate certificates, in PEM format.",
        };
        var key = Arguments.Text("--key", "The private key in PEM format, unless it is in FILE.", "FILE");
        var name = Arguments.Text(
            "--name",
            "The host name that users open. The default is the console URL's, or else the management address.",
            "HOST"
        );
        var dryRun = new Option<bool>("--dry-run") { Description = "Validate it and change nothing." };
        return new Verb(
            "set",
            "Validate a certificate and distribute it to all nodes. New connections use it without a restart.",
            "holdfast cluster certificate set fullchain.pem --key privkey.pem --name holdfast.example.org"
        )
        {
            file,
            key,
            name,
            dryRun,
        }
            .Destructive()
            .Does(
                async (run, stop) =>
                {
                    var request = new SetConsoleCertificateRequest(
                        PemFile.Read(run.Get(file)),
                        run.Get(key) is { } path ? PemFile.Read(path) : null,
                        run.Get(name)
                    );
                    var call = ConsoleCertificateApi.Set.With("dryRun", run.Get(dryRun) ? "true" : null);
                    run.Report.Done(await run.Agent.CallAsync(call, request, stop));
                }
            );
    }

    private static Verb Remove()
    {
        var yes = Confirmation.Option();
        return new Verb(
            "remove",
            "Remove the console certificate and its key from the cluster. The nodes serve their own certificates again.",
            "holdfast cluster certificate remove"
        )
        {
            yes,
        }
            .Destructive((run, stop) => ClusterPreviews.RemoveCertificateAsync(run.Agent, stop))
            .Does(
                async (run, stop) =>
                {
                    Confirmation.Ask(run, yes, "Remove the console certificate from all nodes?");
                    run.Report.Done(await run.Agent.CallAsync(ConsoleCertificateApi.Remove, stop));
                }
            );
    }

    private static void Write(ConsoleCertificateStatus status, Report report)
    {
        if (status.Certificate is { } certificate)
        {
            report.Line($"Subject:  {certificate.Subject}");
            report.Line($"Issuer:   {certificate.Issuer}");
            report.Line($"Names:    {string.Join(", ", certificate.Names)}");
            report.Line($"Expires:  {Phrases.Instant(certificate.Expires)}");
            report.Line($"SHA-256:  {certificate.Fingerprint}");
        }
        else
        {
            report.Line("The cluster has no console certificate.");
        }

        report.Line();
        var table = new TextTable("NODE", "SERVES", "SHA-256");
        foreach (var node in status.Nodes)
            table.Row(node.Node, node.Source, Phrases.OrNothing(node.Fingerprint));
        table.Write(report.Out, report.Palette, report.Width);
    }
}
