using Holdfast.Cluster.Access;

namespace Holdfast.Contracts.Users;

/// <param name="SsoUrl">Where a browser starts single sign-on; null if it is not configured.</param>
public sealed record SignInOptions(string? SsoUrl);

/// <summary>The OpenID Connect provider, and the access that its groups have.</summary>
/// <param name="Issuer">Exactly as in the provider's tokens. HTTPS, or HTTP on a loopback address.</param>
/// <param name="ConsoleUrl">The address at which browsers reach the console, without a path.</param>
/// <param name="Groups">1 to 100. A user gets the highest level of their groups, and no access without one.</param>
/// <param name="GroupsClaim">The claim of the ID token or the UserInfo response that lists the groups.</param>
/// <param name="Scopes">Requested in addition to <c>openid</c>. The default is <c>profile</c> and <c>email</c>.</param>
public sealed record SsoSettings(
    string Issuer,
    string ClientId,
    string ConsoleUrl,
    IReadOnlyList<SsoGroup> Groups,
    string GroupsClaim = "groups",
    IReadOnlyList<string>? Scopes = null
);

/// <param name="Name">Compared exactly, including case.</param>
public sealed record SsoGroup(string Name, AccessLevel Level);

/// <summary>A client secret. It is only ever sent to this issuer, for this client.</summary>
public sealed record SsoClientSecret(string Issuer, string ClientId, string ClientSecret);

/// <param name="Subject">The <c>sub</c> claim of the user at the configured issuer.</param>
public sealed record SsoLinkRequest(string Subject);

/// <summary>States that a local user and a subject of a provider are the same person.</summary>
public sealed record SsoLink(string User, string Issuer, string Subject);

/// <summary>A user who has signed in through the provider.</summary>
/// <param name="Id">Derived from the issuer and the subject.</param>
/// <param name="Name">For display only.</param>
/// <param name="Groups">Their mapped groups at the last sign-in.</param>
public sealed record SsoUserInfo(
    string Id,
    string Name,
    string Subject,
    AccessLevel Level,
    IReadOnlyList<string> Groups,
    DateTimeOffset LastSignIn
);

/// <param name="Settings">Null if single sign-on is off.</param>
/// <param name="RedirectUri">To be registered with the provider.</param>
/// <param name="LastFailure">The last failed sign-in since the management service started.</param>
public sealed record SsoStatus(
    SsoSettings? Settings,
    string? RedirectUri,
    IReadOnlyList<SsoUserInfo> Users,
    IReadOnlyList<SsoLink> Links,
    SsoFailure? LastFailure
);

public sealed record SsoFailure(DateTimeOffset At, string Reason);
