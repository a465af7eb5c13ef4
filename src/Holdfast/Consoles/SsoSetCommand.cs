using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Cli.Vaults;
using Holdfast.Cluster.Access;
using Holdfast.Contracts.Users;
using Holdfast.Management.People.Sso;

namespace Holdfast.Cli.Consoles;

/// <summary><c>holdfast sso set</c></summary>
internal sealed class SsoSetCommand
{
    private readonly Option<string?> _issuer = Arguments.Text("--issuer", "The provider's issuer URL.", "URL");
    private readonly Option<string?> _clientId = Arguments.Text("--client-id", "The client ID at the provider.", "ID");
    private readonly Option<bool> _secret = new("--client-secret")
    {
        Description = "Prompt for the client secret, or read it from standard input.",
    };
    private readonly Option<string?> _consoleUrl = Arguments.Text(
        "--console-url",
        "The address at which browsers reach the console.",
        "URL"
    );
    private readonly Option<string[]> _groups = Arguments.Repeated(
        "--group",
        "Give a group viewer, operator or admin access. Replaces all earlier groups.",
        "GROUP=LEVEL"
    );
    private readonly Option<string?> _claim = Arguments.Text(
        "--groups-claim",
        "The claim that lists a user's groups, such as realm_access.roles. The default is groups.",
        "CLAIM"
    );
    private readonly Option<string[]> _scopes = Arguments.List(
        "--scopes",
        "Scopes to request in addition to openid. The default is profile,email.",
        "SCOPES"
    );

    public Verb Create() =>
        new Verb(
            "set",
            "Configure single sign-on. Omitted options keep their values.",
            "holdfast sso set --issuer https://id.example.org --client-id holdfast --client-secret "
                + "--console-url https://holdfast.example.org:7400 --group ops=admin --group support=viewer",
            "holdfast sso set --client-secret"
        )
        {
            _issuer,
            _clientId,
            _secret,
            _consoleUrl,
            _groups,
            _claim,
            _scopes,
        }
            .Destructive()
            .Does(RunAsync);

    private async Task RunAsync(Invocation run, CancellationToken cancellationToken)
    {
        Option[] settingOptions = [_issuer, _clientId, _consoleUrl, _groups, _claim, _scopes];
        var changesSettings = settingOptions.Any(run.Has);
        if (!changesSettings && !run.Get(_secret))
            throw new UsageException("setting", "No setting was given.", "See 'holdfast sso set --help'.");

        var present = (await run.Agent.CallAsync(SsoApi.Get, cancellationToken)).Settings;
        var settings = new SsoSettings(
            run.Get(_issuer) ?? present?.Issuer ?? throw Missing(_issuer),
            run.Get(_clientId) ?? present?.ClientId ?? throw Missing(_clientId),
            run.Get(_consoleUrl) ?? present?.ConsoleUrl ?? throw Missing(_consoleUrl),
            run.Has(_groups) ? [.. run.Get(_groups).Select(ParseGroup)] : present?.Groups ?? throw Missing(_groups),
            run.Get(_claim) ?? present?.GroupsClaim ?? "groups",
            run.Has(_scopes) ? run.Get(_scopes) : present?.Scopes
        );
        if (run.IsDryRun)
        {
            SsoValidator.Validate(settings);
            var changes = SettingChanges.Between("single sign-on", present, settings);
            DryRun.Show(run, run.Get(_secret) ? [.. changes, "Would save a new client secret."] : changes);
            return;
        }

        if (run.Get(_secret))
        {
            // First, so that invalid settings do not replace a working secret.
            SsoValidator.Validate(settings);
            var client = new SsoClientSecret(
                settings.Issuer,
                settings.ClientId,
                await ReadSecretAsync(run, cancellationToken)
            );
            var saved = await run.Agent.CallAsync(SsoApi.PutSecret, client, cancellationToken);
            if (!changesSettings)
                run.Report.Done(saved);
        }

        if (changesSettings)
            run.Report.Done(await run.Agent.CallAsync(SsoApi.Put, settings, cancellationToken));
    }

    // The last '=' separates, because an LDAP name such as cn=ops,dc=example contains others.
    private static SsoGroup ParseGroup(string text) =>
        text.LastIndexOf('=') is > 0 and var at && text[(at + 1)..] is ("viewer" or "operator" or "admin") and var level
            ? new SsoGroup(text[..at], Enum.Parse<AccessLevel>(level, ignoreCase: true))
            : throw new UsageException(
                "setting",
                $"--group '{text}' is not GROUP=LEVEL.",
                "The level is viewer, operator or admin, as in --group ops=admin."
            );

    private static async Task<string> ReadSecretAsync(Invocation run, CancellationToken cancellationToken)
    {
        var secret = run.Surroundings.CanAskSecret
            ? await SecretPrompt.AskTextAsync(run, "Client secret: ", cancellationToken)
            : await run.Surroundings.In.ReadLineAsync(cancellationToken);
        return secret?.Trim() is { Length: > 0 } text
            ? text
            : throw new UsageException(
                "setting",
                "No client secret was given.",
                "Enter it at the prompt, or pass it as one line on standard input."
            );
    }

    private static UsageException Missing(Option option) =>
        new("setting", $"{option.Name} is missing.", "Single sign-on is not configured yet, so it has no value.");
}
