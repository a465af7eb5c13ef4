using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Cli.Output;
using Holdfast.Contracts;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Users;

namespace Holdfast.Cli.Consoles;

/// <summary><c>holdfast sso …</c></summary>
internal static class SsoCommands
{
    public static VerbGroup Create() =>
        new(
            "sso",
            "Configure single sign-on with OpenID Connect.",
            "holdfast sso show",
            "holdfast sso set --group ops=admin"
        )
        {
            Show(),
            new SsoSetCommand().Create(),
            Remove(),
            Revoke(),
            Link(),
            Unlink(),
        };

    private static Verb Show() =>
        new Verb("show", "Show the settings, users, links and the last failed sign-in.", "holdfast sso show").Does(
            (run, cancellationToken) =>
                run.ShowAsync(SsoApi.Get, status => Write(status, run.Report), cancellationToken)
        );

    private static Verb Remove()
    {
        var yes = Confirmation.Option();
        return new Verb(
            "remove",
            "Turn single sign-on off, and revoke its users' sessions and API tokens.",
            "holdfast sso remove"
        )
        {
            yes,
        }
            .Destructive((run, stop) => CredentialPreviews.RemoveSsoAsync(run.Agent, stop))
            .Does(
                async (run, cancellationToken) =>
                {
                    Confirmation.Ask(run, yes, "Turn single sign-on off, and revoke its users' API tokens?");
                    run.Report.Done(await run.Agent.CallAsync(SsoApi.Delete, cancellationToken));
                }
            );
    }

    private static Verb Revoke()
    {
        var id = new Argument<string>("ID") { Description = "The user's ID from 'holdfast sso show'." };
        var yes = Confirmation.Option();
        return new Verb(
            "revoke",
            "Revoke an SSO user's sessions and API tokens.",
            "holdfast sso revoke sso:5c657874a1b2c3d4"
        )
        {
            id,
            yes,
        }
            .Destructive((run, stop) => CredentialPreviews.RevokeSsoUserAsync(run.Agent, run.Get(id), stop))
            .Does(
                async (run, cancellationToken) =>
                {
                    Confirmation.Ask(run, yes, $"Revoke the sessions and API tokens of {run.Get(id)}?");
                    run.Report.Done(await run.Agent.CallAsync(SsoApi.RevokeUser.At(run.Get(id)), cancellationToken));
                }
            );
    }

    private static Verb Link()
    {
        var name = LocalUser();
        var subject = new Argument<string>("SUBJECT") { Description = "The same person's sub claim at the provider." };
        return new Verb(
            "link",
            "Record that a local user and an SSO user are one person, who cannot approve their own requests.",
            "holdfast sso link anna 248289761001"
        )
        {
            name,
            subject,
        }.Does(
            async (run, cancellationToken) =>
            {
                var link = new SsoLinkRequest(run.Get(subject));
                run.Report.Done(await run.Agent.CallAsync(SsoApi.Link.At(run.Get(name)), link, cancellationToken));
            }
        );
    }

    private static Verb Unlink()
    {
        var name = LocalUser();
        return new Verb("unlink", "Remove a local user's link.", "holdfast sso unlink anna") { name }
            .Destructive((run, stop) => CredentialPreviews.UnlinkSsoUserAsync(run.Agent, run.Get(name), stop))
            .Does(
                async (run, cancellationToken) =>
                    run.Report.Done(await run.Agent.CallAsync(SsoApi.Unlink.At(run.Get(name)), cancellationToken))
            );
    }

    private static Argument<string> LocalUser() => new("NAME") { Description = "The local user." };

    private static void Write(SsoStatus status, Report report)
    {
        if (status.Settings is { } sso)
        {
            report.Line($"Issuer:        {sso.Issuer}");
            report.Line($"Client ID:     {sso.ClientId}");
            report.Line($"Redirect URI:  {status.RedirectUri}");
            report.Line($"Scopes:        {string.Join(' ', (sso.Scopes ?? []).Prepend("openid"))}");
            report.Line($"Groups claim:  {sso.GroupsClaim}");
            foreach (var group in sso.Groups)
                report.Line($"Group:         {group.Name}={Phrases.Word(group.Level)}");
        }
        else
        {
            report.Line("Single sign-on is not configured. See 'holdfast sso set --help'.");
        }

        foreach (var link in status.Links)
            report.Line($"Link:          {link.User} is {link.Subject} of {link.Issuer}");
        if (status.LastFailure is { } failure)
            report.Line($"Last failure:  {Phrases.Instant(failure.At)} {failure.Reason}");
        if (status.Users.Count == 0)
            return;

        var table = new TextTable("ID", "NAME", "LEVEL", "LAST SIGN-IN", "SUBJECT");
        foreach (var user in status.Users)
            table.Row(user.Id, user.Name, Phrases.Word(user.Level), Phrases.Instant(user.LastSignIn), user.Subject);
        report.Line();
        table.Write(report.Out, report.Palette, report.Width);
    }
}
