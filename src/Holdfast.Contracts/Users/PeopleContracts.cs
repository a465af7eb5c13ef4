using Holdfast.Cluster.Access;

namespace Holdfast.Contracts.Users;

/// <summary>POST /api/v1/session: signs in.</summary>
/// <param name="NewPassword">The person's own from then on, of 12 to 200 characters; they are signed out everywhere else. Needed with a one-time password.</param>
/// <param name="Code">A TOTP code or a recovery code. Needed if the user has a second factor.</param>
/// <param name="NewCode">A code of the key from POST /api/v1/session/second-factor, which becomes the user's second factor.</param>
/// <param name="RemoveSecondFactor">Removes the user's second factor, unless one is required.</param>
public sealed record SignIn(string Name, string Password, string? NewPassword = null, string? Code = null, string? NewCode = null, bool RemoveSecondFactor = false);

/// <summary>Who is signed in.</summary>
/// <param name="Csrf">What changes have to repeat in the header <c>Holdfast-Csrf</c>; null for tokens.</param>
/// <param name="Sso">Whether the user came by single sign-on.</param>
/// <param name="RecoveryCodesLeft">How many recovery codes are unused; null without a second factor.</param>
/// <param name="RecoveryCodes">Shown once, by the sign-in that activates a second factor.</param>
public sealed record SessionInfo(string Name, AccessLevel Level, string? Csrf, DateTimeOffset? Expires, bool Sso = false, int? RecoveryCodesLeft = null, IReadOnlyList<string>? RecoveryCodes = null);

/// <summary>A person.</summary>
/// <param name="OneTimePassword">Whether they have to choose a password at the next sign-in.</param>
public sealed record PersonInfo(string Name, AccessLevel Level, bool OneTimePassword, bool Disabled, bool SecondFactor = false);

/// <summary>PUT /api/v1/people/{name}. What is null stays as it is.</summary>
/// <param name="Password">12 to 200 characters.</param>
/// <param name="OneTimePassword">Makes a password that serves once, and answers with it.</param>
public sealed record PersonPut(AccessLevel? Level = null, string? Password = null, bool OneTimePassword = false, bool? Disabled = null);

/// <summary>The answer to that.</summary>
/// <param name="OneTimePassword">The password, shown this once; null when none was asked for.</param>
public sealed record PersonDone(string Message, string? OneTimePassword);

/// <summary>POST /api/v1/tokens.</summary>
/// <param name="Expires">At most 400 days from now, unless the settings say otherwise. The default is 90 days, or the limit if that is earlier.</param>
/// <param name="Areas">The areas of the API (<c>x-areas</c> of each request) that it is limited to; none means all.</param>
public sealed record TokenAsked(string Name, AccessLevel Level, DateTimeOffset? Expires = null, IReadOnlyList<string>? Areas = null);

/// <summary>A token, without its secret.</summary>
/// <param name="Level">Its access now, which is never more than its owner's.</param>
/// <param name="By">Its owner: who created it, unless it was transferred.</param>
/// <param name="Areas">The areas of the API that it is limited to; none means all.</param>
/// <param name="LastUsed">Null if no use is recorded. After a failover, it can be up to 5 minutes early.</param>
public sealed record TokenInfo(string Id, string Name, AccessLevel Level, DateTimeOffset Expires, string By, IReadOnlyList<string> Areas, DateTimeOffset? LastUsed = null);

/// <summary>POST /api/v1/tokens/{id}/transfer.</summary>
/// <param name="User">The local user who gets the token. The default is the caller.</param>
public sealed record TokenTransfer(string? User = null);

/// <summary>A token that was just made.</summary>
/// <param name="Token">Its text, shown this once.</param>
public sealed record TokenMade(TokenInfo Info, string Token);
