using Holdfast.Contracts.Nodes;
using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Contracts.Users;

/// <summary>The operations on second factors. Codes are sent with <see cref="UserApi.SignIn"/>.</summary>
public static class SecondFactorApi
{
    private static readonly ApiGroup Group = new(ApiArea.People, ApiServers.Rest);

    public static Contract<EnrollmentRequest, Enrollment> Enroll =>
        new(
            Group,
            "POST /session/second-factor",
            SignsIn,
            [],
            "Generates a TOTP key. Sign in with newCode to activate it."
        )
        {
            Areas = ApiArea.Unlimited(ApiArea.People),
        };

    public static Contract<SecondFactorPolicy> GetPolicy =>
        new(Group, "/second-factor", "Returns whether local users need a second factor.", Reveals);

    public static Contract<SecondFactorPolicy, Done> PutPolicy =>
        new(Group, "PUT /second-factor", Configures, [], "Sets whether local users need a second factor.")
        {
            Areas = ApiArea.Unlimited(ApiArea.People),
        };

    public static Contract<Done> Reset =>
        new(
            Group,
            "DELETE /people/{name}/second-factor",
            Configures,
            [],
            "Removes a user's second factor. Only the command line on a node may call it."
        )
        {
            RestAlias = "/users/{name}/second-factor",
        };
}

/// <summary>The credentials of the user who sets up a second factor.</summary>
public sealed record EnrollmentRequest(string Name, string Password);

/// <summary>A new TOTP key. It is returned only once.</summary>
/// <param name="Key">In Base32, for typing.</param>
/// <param name="Uri">The <c>otpauth:</c> URI.</param>
/// <param name="QrCode">That URI as a PNG image in a <c>data:</c> URL.</param>
/// <param name="Expires">The key is discarded unless it is activated by then.</param>
public sealed record Enrollment(string Key, string Uri, string QrCode, DateTimeOffset Expires);

/// <param name="Required">Whether a local user without a second factor must set one up to sign in.</param>
public sealed record SecondFactorPolicy(bool Required);
