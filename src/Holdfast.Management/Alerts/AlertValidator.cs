using System.Collections.Immutable;
using System.Net.Mail;
using Holdfast.Cluster.Naming;
using Holdfast.Configuration;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Policies;
using Holdfast.Management.People.Sso;

namespace Holdfast.Management.Alerts;

/// <summary>Checks rules, channels and mutes. All mistakes at once, each with its field.</summary>
public static class AlertValidator
{
    private const int MostSteps = 10;
    private const int MostPatterns = 50;
    private const int LongestPattern = 300;
    private const int MostAddresses = 50;
    private const int LongestSecret = 4096;

    /// <summary>Returns all mistakes of a rule.</summary>
    /// <param name="channels">The channels that there are; <see cref="DefaultAlertRules.Channel"/> may be named before it exists.</param>
    public static ImmutableArray<PolicyProblem> Validate(AlertRule rule, IReadOnlyCollection<string> channels)
    {
        var problems = ImmutableArray.CreateBuilder<PolicyProblem>();
        void Wrong(string field, string message) => problems.Add(new(field, message));
        CheckName(rule.Name, Wrong);
        if (!Enum.IsDefined(rule.Trigger)) Wrong("trigger", "is not a known trigger.");
        CheckSpan(rule.For, "forSeconds", TimeSpan.Zero, TimeSpan.FromDays(1), Wrong);
        CheckSpan(rule.Within, "withinSeconds", TimeSpan.FromMinutes(1), TimeSpan.FromDays(30), Wrong);
        if (rule.Count is < 1 or > AlertTiming.TimesKept) Wrong("count", $"is {rule.Count}; it must be from 1 to {AlertTiming.TimesKept}.");
        if (rule.Threshold is { } threshold)
        {
            if (AlertThreshold.FewerIsWorse(rule.Trigger) is null) Wrong("threshold", "is not supported by this trigger; remove it.");
            else if (!double.IsFinite(threshold) || threshold < 0) Wrong("threshold", "must be 0 or greater.");
            else if (rule.Trigger == AlertTrigger.DiskLow && threshold > 100) Wrong("threshold", $"is {threshold}; the percentage of free space cannot exceed 100.");
        }

        if (rule.Subjects.Length > MostPatterns) Wrong("subjects", $"has {rule.Subjects.Length} patterns; the limit is {MostPatterns}.");
        foreach (var (index, pattern) in rule.Subjects.Index())
        {
            if (string.IsNullOrWhiteSpace(pattern) || pattern.Length > LongestPattern) Wrong($"subjects[{index}]", $"must be a pattern of 1 to {LongestPattern} characters, such as job:gold-*.");
        }

        if (rule.Escalation.Length > MostSteps) Wrong("escalation", $"has {rule.Escalation.Length} steps; the limit is {MostSteps}.");
        foreach (var (index, step) in rule.Escalation.Index())
        {
            if (step is null)
            {
                Wrong($"escalation[{index}]", "is empty.");
                continue;
            }

            CheckSpan(step.After, $"escalation[{index}].afterSeconds", TimeSpan.Zero, TimeSpan.FromDays(7), Wrong);
            if (index > 0 && step.After <= rule.Escalation[index - 1]?.After) Wrong($"escalation[{index}].afterSeconds", "must be later than the previous step.");
            if (step.Channels.IsDefaultOrEmpty || step.Channels.Any(string.IsNullOrWhiteSpace)) Wrong($"escalation[{index}].channels", "must list at least one channel.");
            else foreach (var stranger in step.Channels.Where(name => name != DefaultAlertRules.Channel && !channels.Contains(name))) Wrong($"escalation[{index}].channels", NearestName.Sentence("channel", stranger, channels));
        }

        return problems.ToImmutable();
    }

    /// <summary>Returns all mistakes of a channel.</summary>
    public static ImmutableArray<PolicyProblem> Validate(AlertChannel channel)
    {
        var problems = ImmutableArray.CreateBuilder<PolicyProblem>();
        void Wrong(string field, string message) => problems.Add(new(field, message));
        CheckName(channel.Name, Wrong);
        if (new object?[] { channel.Mail, channel.Webhook, channel.Command }.Count(way => way is not null) != 1) Wrong("", "Specify exactly one of mail, webhook and command.");
        if (channel.Mail is { } mail) Check(mail, channel.SecretId is not null, Wrong);
        if (channel.Webhook is { } webhook) Check(webhook, channel.SecretId is not null, Wrong);
        if (channel.Command is { } command) Check(command, Wrong);
        return problems.ToImmutable();
    }

    /// <summary>Returns all mistakes of a mute.</summary>
    public static ImmutableArray<PolicyProblem> Validate(AlertMute mute, DateTimeOffset now)
    {
        var problems = ImmutableArray.CreateBuilder<PolicyProblem>();
        if (string.IsNullOrWhiteSpace(mute.Subject) || mute.Subject.Length > LongestPattern) problems.Add(new("subject", $"must be a pattern of 1 to {LongestPattern} characters, such as node:a, role:db or *."));
        if (mute.Until <= now) problems.Add(new("until", "is in the past."));
        if (mute.Until > now.AddDays(30)) problems.Add(new("until", "is more than 30 days away; disable the rule instead."));
        if (mute.Reason is { Length: > 400 }) problems.Add(new("reason", "is longer than 400 characters."));
        return problems.ToImmutable();
    }

    private static void Check(MailChannel mail, bool keepsSecret, Action<string, string> wrong)
    {
        if (Uri.CheckHostName(mail.Host ?? "") == UriHostNameType.Unknown) wrong("mail.host", $"is '{mail.Host}'; it must be the name or address of the mail server.");
        CheckPort(mail.Port, "mail.port", wrong);
        if (mail is { Port: 465, Security: not MailSecurity.Tls }) wrong("mail.security", "must be tls on port 465, which uses implicit TLS.");
        if (mail is { Security: MailSecurity.None, User: not null }) wrong("mail.security", "is none, which would send the password unencrypted. Use starttls or tls.");
        if (mail is { Security: MailSecurity.None, CaFile: not null }) wrong("mail.caFile", "requires an encrypted connection.");
        CheckFile(mail.CaFile, "mail.caFile", wrong);
        var hasPassword = keepsSecret || mail.Password is not null || mail.PasswordFile is not null;
        if (mail.User is null && hasPassword) wrong("mail.user", "is missing; a password needs a user.");
        if (mail.User is not null && !hasPassword) wrong("mail.passwordFile", "is missing; a user needs a password or a passwordFile.");
        if (mail.OAuth is { } oauth)
        {
            if (mail.User is null && !hasPassword) wrong("mail.user", "is missing; OAuth signs in as a mailbox.");
            if (!SsoValidator.IsProtected(oauth.TokenUrl)) wrong("mail.oauth.tokenUrl", "must be an https URL.");
            if (string.IsNullOrWhiteSpace(oauth.ClientId)) wrong("mail.oauth.clientId", "is missing.");
        }

        CheckSecret(mail.Password, keepsSecret, mail.PasswordFile, "mail.password", wrong);
        CheckFile(mail.PasswordFile, "mail.passwordFile", wrong);
        if (!IsAddress(mail.From)) wrong("mail.from", $"is '{mail.From}'; it must be an address such as holdfast@example.org.");
        if (mail.To.Length is 0 or > MostAddresses) wrong("mail.to", $"must have 1 to {MostAddresses} addresses.");
        foreach (var (index, address) in mail.To.Index())
        {
            if (!IsAddress(address)) wrong($"mail.to[{index}]", $"is '{address}'; it must be an address such as admin@example.org.");
        }
    }

    private static void Check(WebhookChannel webhook, bool keepsSecret, Action<string, string> wrong)
    {
        if (!Uri.TryCreate(webhook.Url, UriKind.Absolute, out var url) || url.Scheme is not ("https" or "http") || url.Host.Length == 0) wrong("webhook.url", $"is '{webhook.Url}'; it must be an https or http URL.");
        else if (url.UserInfo.Length > 0) wrong("webhook.url", "must not contain credentials, because operators can read it. Use a secret to sign requests.");
        else if (webhook.Format == WebhookFormat.Ntfy && WebhookPayloads.NtfyTopicOf(url) is null)
            wrong("webhook.url", "must end with the topic, such as https://ntfy.example.org/backups.");
        if (webhook is { Format: WebhookFormat.PagerDuty, Secret: null, SecretFile: null } && !keepsSecret)
            wrong("webhook.secret", "is missing; PagerDuty needs the integration key of a service.");
        CheckSecret(webhook.Secret, keepsSecret, webhook.SecretFile, "webhook.secret", wrong);
        CheckFile(webhook.SecretFile, "webhook.secretFile", wrong);
        if (webhook.TimeoutSeconds is < 1 or > 60) wrong("webhook.timeoutSeconds", $"is {webhook.TimeoutSeconds}; it must be from 1 to 60.");
    }

    private static void Check(CommandChannel command, Action<string, string> wrong)
    {
        if (command.Command.IsEmpty || !IsPath(command.Command[0])) wrong("command.command", "must be the absolute path of a program, followed by its arguments.");
        if (command.Command.Any(part => part is null || part.Contains('\0', StringComparison.Ordinal))) wrong("command.command", "has an argument that is null or contains a NUL character.");
        if (string.IsNullOrWhiteSpace(command.User)) wrong("command.user", "is required: the user to run the command as.");
        if (command.TimeoutSeconds is < 1 or > 600) wrong("command.timeoutSeconds", $"is {command.TimeoutSeconds}; it must be from 1 to 600.");
    }

    private static void CheckName(string? name, Action<string, string> wrong)
    {
        if (!EntityName.IsValid(name)) wrong("name", $"is '{name}'; use 1 to 63 of a-z, 0-9 and '-', starting and ending with a letter or digit.");
    }

    private static void CheckPort(int port, string field, Action<string, string> wrong)
    {
        if (port is < 1 or > 65535) wrong(field, $"is {port}; it must be from 1 to 65535.");
    }

    private static void CheckFile(string? path, string field, Action<string, string> wrong)
    {
        if (path is not null && !IsPath(path)) wrong(field, "must be an absolute path.");
    }

    private static void CheckSecret(string? secret, bool keepsSecret, string? file, string field, Action<string, string> wrong)
    {
        if (secret is { Length: 0 or > LongestSecret } || secret?.Any(char.IsControl) == true) wrong(field, $"must be one line of 1 to {LongestSecret} characters.");
        if (file is not null && (secret is not null || keepsSecret)) wrong(field + "File", $"cannot be combined with {field} or secretId.");
    }

    private static void CheckSpan(TimeSpan span, string field, TimeSpan least, TimeSpan most, Action<string, string> wrong)
    {
        if (span < least || span > most) wrong(field, $"is {span.TotalSeconds} s; it must be from {Durations.Format(least)} to {Durations.Format(most)}.");
    }

    private static bool IsPath(string? path) => path is { Length: > 1 } && path[0] == '/' && !path.Any(char.IsControl);

    // Control characters would end a line of the message's head, or of SMTP, and begin another. Letters beyond ASCII need servers that know SMTPUTF8.
    private static bool IsAddress(string? text) => text is not null && text.All(letter => letter is > ' ' and < '\x7f' and not ('<' or '>')) && text.Contains('@', StringComparison.Ordinal) && MailAddress.TryCreate(text, out var address) && address.Address == text;
}
