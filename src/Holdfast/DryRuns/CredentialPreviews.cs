using Holdfast.Cli.CommandLine;
using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Keys;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Secrets;
using Holdfast.Contracts.Users;

namespace Holdfast.Cli.DryRuns;

/// <summary>Dry runs of the commands that revoke access or replace credentials.</summary>
internal static class CredentialPreviews
{
    public static async Task<string[]> GrantAsync(
        NodeApiClient agent,
        string subject,
        string level,
        CancellationToken stop
    ) =>
        [
            (await agent.CallAsync(AccessApi.List, stop)).FirstOrDefault(one => one.Subject == subject) is { } grant
                ? $"Would change the access of {subject} from {Phrases.Word(grant.Level)} to {level}."
                : $"Would grant {level} access to {subject}.",
        ];

    public static async Task<string[]> RevokeGrantAsync(NodeApiClient agent, string subject, CancellationToken stop)
    {
        var grant = (await agent.CallAsync(AccessApi.List, stop)).FirstOrDefault(one => one.Subject == subject)
            ?? throw new HoldfastException(
                ErrorKind.NotFound,
                "access.not-found",
                $"'{subject}' has no access grant.",
                "'holdfast access list' shows all grants."
            );
        return [$"Would revoke the {Phrases.Word(grant.Level)} access of {subject}."];
    }

    public static async Task<string[]> SetSecretAsync(NodeApiClient agent, string name, CancellationToken stop) =>
        (await agent.CallAsync(SecretApi.List, stop)).Secrets.FirstOrDefault(one => one.Name == name) is { } secret
            ? [$"Would replace the value of secret {name}.", .. DryRun.List("It is used by", secret.UsedBy)]
            : [$"Would create secret {name}."];

    public static async Task<string[]> DeleteSecretAsync(NodeApiClient agent, string name, CancellationToken stop)
    {
        var secret = (await agent.CallAsync(SecretApi.List, stop)).Secrets.FirstOrDefault(one => one.Name == name)
            ?? throw new HoldfastException(
                ErrorKind.NotFound,
                "secret.not-found",
                $"There is no secret {name}.",
                "See 'holdfast secret list'."
            );
        if (secret.UsedBy.Count > 0)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "secret.in-use",
                $"Secret {name} is used by {string.Join(", ", secret.UsedBy)}.",
                "Remove the references first."
            );
        return [$"Would delete secret {name}, which no role or job uses."];
    }

    public static async Task<string[]> SetRecoveryKeyAsync(
        NodeApiClient agent,
        string fingerprint,
        bool replace,
        CancellationToken stop
    ) =>
        (await agent.CallAsync(RecoveryKeyApi.Get, stop)).Fingerprint switch
        {
            null => [$"Would seal new manifests and machine backups to recovery key {fingerprint}."],
            var current when current == fingerprint => [$"The recovery key is already {current}."],
            var current when replace => [$"Would replace recovery key {current} with {fingerprint}."],
            var current => throw new HoldfastException(
                ErrorKind.Conflict,
                "recovery-key.changed",
                $"The cluster already has recovery key {current}.",
                "To replace it, add --replace."
            ),
        };

    public static async Task<string[]> ResetPasswordAsync(
        NodeApiClient agent,
        string name,
        string? level,
        CancellationToken stop
    )
    {
        var users = await agent.CallAsync(UserApi.List, stop);
        return users.FirstOrDefault(one => one.Name == name) is { } user
            ?
            [
                $"Would replace the password of user {name} with a one-time password.",
                $"The user would have {level ?? Phrases.Word(user.Level)} access.",
            ]
            : [$"Would create user {name} with {level ?? (users.Count == 0 ? "admin" : "viewer")} access."];
    }

    public static async Task<string[]> ResetSecondFactorAsync(
        NodeApiClient agent,
        string name,
        CancellationToken stop
    ) =>
        (await agent.CallAsync(UserApi.List, stop)).Any(user => user.Name == name && user.SecondFactor)
            ? [$"Would remove the second factor and recovery codes of {name}, and sign the user out."]
            : throw new HoldfastException(
                ErrorKind.NotFound,
                "second-factor.not-found",
                $"No user named {name} has a second factor.",
                "List the users with 'holdfast console second-factor show'."
            );

    public static async Task<string[]> RemoveSsoAsync(NodeApiClient agent, CancellationToken stop)
    {
        var sso = await agent.CallAsync(SsoApi.Get, stop);
        var settings = sso.Settings
            ?? throw new HoldfastException(
                ErrorKind.NotFound,
                "sso.not-configured",
                "Single sign-on is not configured."
            );
        return
        [
            $"Would turn off single sign-on with {settings.Issuer}.",
            .. DryRun.List("Would revoke the sessions and API tokens of", sso.Users.Select(user => user.Name)),
        ];
    }

    public static async Task<string[]> RevokeSsoUserAsync(NodeApiClient agent, string id, CancellationToken stop)
    {
        var user = (await agent.CallAsync(SsoApi.Get, stop)).Users.FirstOrDefault(one => one.Id == id)
            ?? throw new HoldfastException(
                ErrorKind.NotFound,
                "sso.user-not-found",
                $"SSO user {id} does not exist.",
                "List the IDs with 'holdfast sso show'."
            );
        return [$"Would revoke the sessions and API tokens of {user.Name} ({Phrases.Word(user.Level)})."];
    }

    public static async Task<string[]> UnlinkSsoUserAsync(NodeApiClient agent, string name, CancellationToken stop)
    {
        var link = (await agent.CallAsync(SsoApi.Get, stop)).Links.FirstOrDefault(one => one.User == name)
            ?? throw new HoldfastException(
                ErrorKind.NotFound,
                "sso.link-not-found",
                $"User {name} is not linked.",
                "List the links with 'holdfast sso show'."
            );
        return [$"Would remove the link between user {name} and {link.Subject} at {link.Issuer}."];
    }
}
