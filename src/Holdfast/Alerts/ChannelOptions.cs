using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Resources;
using Holdfast.Cli.Vaults;
using Holdfast.Contracts.Alerts;

namespace Holdfast.Cli.Alerts;

/// <summary>The options of <c>alert channel add</c> and <c>set</c>. No option takes a secret as its value.</summary>
internal sealed class ChannelOptions
{
    private readonly Option<string?> _webhook = Arguments.Text(
        "--webhook",
        "Post JSON to this URL. With '-', the URL is prompted for or read from standard input.",
        "URL"
    );
    private readonly Option<string?> _format = Arguments
        .Text("--format", "The webhook's body: json (the default), slack, teams, discord, ntfy or pagerduty.", "FORMAT")
        .AcceptOnlyFromAmong("json", "slack", "teams", "discord", "ntfy", "pagerduty");
    private readonly Option<string?> _severity = Arguments
        .Text("--severity", "Receive all alerts at or above info, warning or critical. 'none' clears it.", "SEVERITY")
        .AcceptOnlyFromAmong("info", "warning", "critical", "none");
    private readonly Option<string?> _tokenUrl = Arguments.Text(
        "--oauth-token-url",
        "Sign in to the mail server with a token from this OAuth 2 endpoint. An empty value clears it.",
        "URL"
    );
    private readonly Option<string?> _clientId = Arguments.Text("--oauth-client-id", "The OAuth 2 client.", "ID");
    private readonly Option<string?> _scope = Arguments.Text("--oauth-scope", "The OAuth 2 scope.", "SCOPE");
    private readonly Option<string?> _smtp = Arguments.Text("--smtp", "Send email through this server.", "HOST");
    private readonly Option<string?> _command = Arguments.Text(
        "--command",
        "Run this program, given by its absolute path, with the JSON on its standard input.",
        "COMMAND"
    );
    private readonly Option<int?> _port = new("--port")
    {
        Description = "The mail server's port. The default is 587.",
        HelpName = "PORT",
    };
    private readonly Option<string?> _security = Arguments
        .Text("--security", "starttls, tls or none. The default is tls on port 465, else starttls.", "MODE")
        .AcceptOnlyFromAmong("starttls", "tls", "none");
    private readonly Option<string?> _caFile = Arguments.Text(
        "--ca-file",
        "The mail server's CA certificates, at this path on every node. An empty value clears it.",
        "FILE"
    );
    private readonly Option<string?> _from = Arguments.Text("--from", "The sender's address.", "ADDRESS");
    private readonly Option<string[]> _to = Arguments.List("--to", "The recipients.", "ADDRESSES");
    private readonly Option<string?> _user = Arguments.Text(
        "--user",
        "The account on the mail server, or the user that runs the command.",
        "USER"
    );
    private readonly Option<bool> _askSecret = new("--ask-secret")
    {
        Description =
            "Prompt for the password, client secret, signing secret, ntfy token or PagerDuty key, "
            + "or read it from standard input. It is stored encrypted.",
    };
    private readonly Option<string?> _secretFile = Arguments.Text(
        "--secret-file",
        "Read the secret from this path, on every node, instead of storing it.",
        "FILE"
    );
    private readonly Option<bool> _noSecret = new("--no-secret")
    {
        Description = "Remove the webhook's secret, or the mail account and its password.",
    };
    private readonly DurationOption _timeout = new(
        "--timeout",
        "How long a webhook (up to 1m) or a command (up to 10m, default 30s) may take.",
        TimeSpan.FromSeconds(10)
    );

    public ChannelOptions(Verb verb)
    {
        foreach (var option in All.Prepend(_severity))
            verb.Add(option);
    }

    private Option[] Secrets => [_askSecret, _secretFile, _noSecret];

    private Option[] ForMail =>
        [_smtp, _port, _security, _caFile, _from, _to, _user, _tokenUrl, _clientId, _scope, .. Secrets];

    private Option[] ForWebhook => [_webhook, _format, _timeout, .. Secrets];

    private Option[] ForCommand => [_command, _user, _timeout];

    private IEnumerable<Option> All => ForWebhook.Concat(ForMail).Concat(ForCommand).Distinct();

    /// <summary>Returns the channel with the given options applied. A change of type keeps nothing of the old one.</summary>
    public async Task<AlertChannel> ApplyAsync(
        Invocation run,
        AlertChannel present,
        CancellationToken cancellationToken
    )
    {
        var type = ((Option[])[_webhook, _smtp, _command]).FirstOrDefault(run.Has)
            ?? TypeOf(present)
            ?? throw new UsageException(
                "channel-type",
                "The channel's type is missing.",
                "Give --webhook, --smtp or --command."
            );
        var allowed =
            type == _webhook ? ForWebhook
            : type == _smtp ? ForMail
            : ForCommand;
        if (All.Except(allowed).FirstOrDefault(run.Has) is { } foreign)
            throw new UsageException("channel-option", $"{foreign.Name} does not apply to a channel with {type.Name}.");
        if (Secrets.Count(run.Has) > 1)
            throw new UsageException("channel-option", "Give only one of --ask-secret, --secret-file and --no-secret.");

        var next = new AlertChannel
        {
            Name = present.Name,
            Revision = present.Revision,
            MinSeverity = Choice(run.Get(_severity), present.MinSeverity),
            SecretId = type == TypeOf(present) && !Secrets.Any(run.Has) ? present.SecretId : null,
        };
        return type == _webhook ? next with { Webhook = await WebhookAsync(run, present.Webhook, cancellationToken) }
            : type == _smtp ? next with { Mail = await MailAsync(run, present.Mail, cancellationToken) }
            : next with { Command = CommandOf(run, present.Command) };
    }

    private Option<string?>? TypeOf(AlertChannel channel) =>
        channel.Webhook is not null ? _webhook
        : channel.Mail is not null ? _smtp
        : channel.Command is not null ? _command
        : null;

    private async Task<WebhookChannel> WebhookAsync(
        Invocation run,
        WebhookChannel? present,
        CancellationToken cancellationToken
    ) =>
        new()
        {
            Url = run.Get(_webhook) is "-"
                ? await AskAsync(run, "webhook URL", cancellationToken)
                : run.Get(_webhook) ?? present!.Url,
            Format = Choice(run.Get(_format), present?.Format),
            Secret = run.Get(_askSecret) ? await AskAsync(run, "webhook's secret", cancellationToken) : null,
            SecretFile = Secrets.Any(run.Has) ? run.Get(_secretFile) : present?.SecretFile,
            TimeoutSeconds = TimeoutSeconds(run) ?? present?.TimeoutSeconds ?? 0,
        };

    private async Task<MailChannel> MailAsync(
        Invocation run,
        MailChannel? present,
        CancellationToken cancellationToken
    ) =>
        new()
        {
            Host = run.Get(_smtp) ?? present!.Host,
            Port = run.Get(_port) is 0
                ? throw new UsageException("channel-option", "--port must be from 1 to 65535.")
                : run.Get(_port) ?? present?.Port ?? 0,
            Security =
                run.Get(_security) is { } mode ? Enum.Parse<MailSecurity>(mode, ignoreCase: true)
                : run.Has(_port) && (run.Get(_port) == 465 || present?.Port == 465) ? null
                : present?.Security,
            CaFile = run.Get(_caFile) is "" ? null : run.Get(_caFile) ?? present?.CaFile,
            From = run.Get(_from) ?? present?.From ?? throw Missing(_from),
            To = run.Has(_to) ? [.. run.Get(_to)] : present?.To ?? throw Missing(_to),
            User = run.Get(_user) ?? (run.Get(_noSecret) ? null : present?.User),
            OAuth = OAuthOf(run, run.Get(_noSecret) ? null : present?.OAuth),
            Password = run.Get(_askSecret)
                ? await AskAsync(run, "mail password or client secret", cancellationToken)
                : null,
            PasswordFile = Secrets.Any(run.Has) ? run.Get(_secretFile) : present?.PasswordFile,
        };

    private MailOAuth? OAuthOf(Invocation run, MailOAuth? present) =>
        run.Get(_tokenUrl) is "" ? null
        : !run.Has(_tokenUrl) && !run.Has(_clientId) && !run.Has(_scope) ? present
        : new()
        {
            TokenUrl = run.Get(_tokenUrl) ?? present?.TokenUrl ?? throw Missing(_tokenUrl),
            ClientId = run.Get(_clientId) ?? present?.ClientId ?? throw Missing(_clientId),
            Scope = run.Get(_scope) is "" ? null : run.Get(_scope) ?? present?.Scope,
        };

    // The choices 'none' and 'json' are not in the enums, and clear the value.
    private static T? Choice<T>(string? text, T? present)
        where T : struct, Enum =>
        text is null ? present
        : Enum.TryParse<T>(text, ignoreCase: true, out var value) ? value
        : null;

    private CommandChannel CommandOf(Invocation run, CommandChannel? present) =>
        new()
        {
            Command = run.Get(_command) is { } line ? [.. CommandWords.Split(line)] : present!.Command,
            User = run.Get(_user) ?? present?.User ?? throw Missing(_user),
            TimeoutSeconds = TimeoutSeconds(run) ?? present?.TimeoutSeconds ?? 0,
        };

    // At least 1, because the API takes 0 for the default.
    private int? TimeoutSeconds(Invocation run) =>
        run.Has(_timeout) ? (int)Math.Clamp(Math.Ceiling(run.Get(_timeout).TotalSeconds), 1, int.MaxValue) : null;

    private static UsageException Missing(Option option) =>
        new("channel-option", $"{option.Name} is missing.", "See 'holdfast alert channel add --help'.");

    private static async Task<string> AskAsync(Invocation run, string what, CancellationToken cancellationToken)
    {
        var answer = run.Surroundings.CanAskSecret
            ? await SecretPrompt.AskTextAsync(run, $"Enter the {what}: ", cancellationToken)
            : await run.Surroundings.In.ReadLineAsync(cancellationToken);
        return string.IsNullOrEmpty(answer)
            ? throw new UsageException(
                "channel-secret",
                $"No {what} was given.",
                "Enter it at the prompt, or pass it as one line on standard input."
            )
            : answer;
    }
}
