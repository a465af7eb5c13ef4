using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Cli.Output;
using Holdfast.Cluster.Access;
using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Access;

/// <summary><c>holdfast access …</c></summary>
internal static class AccessCommands
{
    public static VerbGroup Create() => new("access", "Grant and revoke access for non-root users.", "holdfast access list", "holdfast access grant group:operators operator")
    {
        List(),
        Grant(),
        Revoke(),
        Certificate(),
    };

    private static Verb List() => new Verb("list", "List access grants.", "holdfast access list")
        .Does((run, cancellationToken) => run.ShowAsync(AccessApi.List, all =>
        {
            if (all.Count == 0)
            {
                run.Report.Line("No access grants. Only root on a node has access.");
                return;
            }

            var table = new TextTable("LEVEL", "LABEL", "SUBJECT");
            foreach (var grant in all) table.Row(Phrases.Word(grant.Level), Phrases.OrNothing(grant.Label), grant.Subject);
            table.Write(run.Report.Out, run.Report.Palette, run.Report.Width);
        }, cancellationToken));

    private static Verb Grant()
    {
        var (subject, level) = (Subject(), Level());
        return new Verb("grant", "Grant an access level: viewer (read-only), operator (also start, stop, move and run what is declared) or admin (equivalent to root).",
            "holdfast access grant user:alice viewer", "holdfast access grant group:operators operator") { subject, level }
            .Destructive((run, stop) => CredentialPreviews.GrantAsync(run.Agent, run.Get(subject), Phrases.Word(LevelOf(run.Get(level))), stop))
            .Does(async (run, cancellationToken) => run.Report.Done(await run.Agent.CallAsync(AccessApi.Grant, new GrantRequest(run.Get(subject), LevelOf(run.Get(level))), cancellationToken)));
    }

    private static Verb Revoke()
    {
        var subject = Subject();
        var yes = Confirmation.Option();
        return new Verb("revoke", "Revoke an access grant.", "holdfast access revoke user:alice") { subject, yes }
            .Destructive((run, stop) => CredentialPreviews.RevokeGrantAsync(run.Agent, run.Get(subject), stop))
            .Does(async (run, cancellationToken) =>
            {
                Confirmation.Ask(run, yes, $"Revoke the access of {run.Get(subject)}?");
                run.Report.Done(await run.Agent.CallAsync(AccessApi.Revoke.At(run.Get(subject)), cancellationToken));
            });
    }

    private static Verb Certificate()
    {
        var name = new Argument<string>("NAME") { Description = "The name of the certificate's user." };
        var level = Level();
        var file = new Option<string>("--out") { Description = "Output file for the certificate and its private key. Anyone who can read it has the granted access.", HelpName = "FILE", Required = true };
        var days = new Option<int>("--days") { Description = "Validity in days, 1 to 825.", HelpName = "DAYS", DefaultValueFactory = _ => 365 };
        days.Validators.Add(result =>
        {
            if (result.Tokens is [var token] && (!int.TryParse(token.Value, out var count) || count is < 1 or > 825)) result.AddError($"--days '{token.Value}' must be a number from 1 to 825");
        });
        return new Verb("certificate", "Issue a client certificate for remote access to the node API and grant it an access level.", "holdfast access certificate ops operator --out ops.pem") { name, level, file, days }
            .Does(async (run, cancellationToken) =>
            {
                var granted = LevelOf(run.Get(level));
                var fingerprint = ClientCertificate.Write(run.Get(file), run.Get(name), TimeSpan.FromDays(run.Get(days)), run.Surroundings.Time.GetUtcNow());
                try
                {
                    run.Report.Done(await run.Agent.CallAsync(AccessApi.Grant, new GrantRequest($"certificate:{fingerprint}", granted, run.Get(name)), cancellationToken));
                }
                catch
                {
                    File.Delete(run.Get(file)); // Worth nothing without the grant.
                    throw;
                }
            });
    }

    private static Argument<string> Subject() => new("SUBJECT") { Description = "user:NAME, group:NAME or certificate:SHA256." };

    private static Argument<string> Level() => new("LEVEL") { Description = "viewer, operator or admin." };

    private static AccessLevel LevelOf(string text) => text switch
    {
        "viewer" => AccessLevel.Viewer,
        "operator" => AccessLevel.Operator,
        "admin" => AccessLevel.Admin,
        _ => throw new UsageException("level", $"'{text}' is not an access level.", "Use viewer, operator or admin."),
    };
}
