using System.Collections.Immutable;
using Holdfast.Contracts.Users;

namespace Holdfast.Management.People;

/// <summary>The part of document <c>people</c> that holds second factors and single sign-on.</summary>
internal sealed record SignInRecord
{
    public const int CurrentVersion = 1;

    /// <summary>It stays empty before this format, because an earlier release would ignore and drop it.</summary>
    public const int SinceFormat = 3;

    public int Version { get; init; } = CurrentVersion;

    public bool RequireSecondFactor { get; init; }

    public ImmutableArray<SecondFactorRecord> Factors { get; init; } = [];

    public SsoSettings? Sso { get; init; }

    /// <summary>Gets the users of the issuer in <see cref="Sso"/>.</summary>
    public ImmutableArray<SsoUserRecord> SsoUsers { get; init; } = [];

    public ImmutableArray<SsoLink> Links { get; init; } = [];

    public SecondFactorRecord? FactorOf(string user) => Factors.FirstOrDefault(factor => factor.User == user);

    public SsoUserRecord? FindSsoUser(string id) => SsoUsers.FirstOrDefault(user => user.Id == id);

    public SignInRecord WithFactor(string user, SecondFactorRecord? factor)
    {
        var others = Factors.RemoveAll(other => other.User == user);
        return this with { Factors = factor is null ? others : others.Add(factor) };
    }
}

/// <param name="Id">Names the sealed TOTP seed.</param>
/// <param name="LastStep">The time step of the last code. Only later ones are accepted (RFC 6238, 5.2).</param>
/// <param name="RecoveryCodes">The SHA-256 hashes of the unused codes.</param>
internal sealed record SecondFactorRecord(string User, string Id, long LastStep, ImmutableArray<string> RecoveryCodes);

/// <param name="Id">See <see cref="Identities.SsoIdOf"/>.</param>
/// <param name="Groups">The groups at the last sign-in that were mapped then.</param>
internal sealed record SsoUserRecord(
    string Id,
    string Subject,
    string Name,
    ImmutableArray<string> Groups,
    DateTimeOffset LastSignIn
);
