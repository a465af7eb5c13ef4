using Holdfast.Contracts.Formatting;

namespace Holdfast.Management.People;

/// <summary>Decides when a new API token expires. Pure.</summary>
internal static class TokenExpiry
{
    /// <summary>The provider is asked only at sign-in, so this bounds a removed user's access.</summary>
    public const int SsoDays = 30;

    private const int DefaultDays = 90;

    /// <param name="creator">Null unless an SSO user, or a token of one, creates it.</param>
    /// <exception cref="HoldfastException">Code <c>token.invalid</c>.</exception>
    public static DateTimeOffset Of(
        DateTimeOffset? requested,
        int longestDays,
        SsoUserRecord? creator,
        DateTimeOffset now
    )
    {
        var ssoLimit = creator?.LastSignIn.AddDays(SsoDays) ?? DateTimeOffset.MaxValue;
        var usual = now.AddDays(Math.Min(DefaultDays, longestDays));
        var expires = requested ?? (usual < ssoLimit ? usual : ssoLimit);
        if (expires <= now || expires > now.AddDays(longestDays))
            throw Invalid(
                $"{Phrases.Instant(expires)} is not within the next {longestDays} days.",
                "Choose an expiry date within that range."
            );
        if (expires > ssoLimit)
            throw Invalid(
                $"an SSO user's token must expire by {Phrases.Instant(ssoLimit)}, {SsoDays} days after their sign-in.",
                "For a longer lifetime, create it as a local user or with 'holdfast token create'."
            );
        return expires;
    }

    private static HoldfastException Invalid(string message, string hint) =>
        new(ErrorKind.Invalid, "token.invalid", $"expires: {message}", hint);
}
