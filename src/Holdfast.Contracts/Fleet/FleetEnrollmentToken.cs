using System.Text.RegularExpressions;

namespace Holdfast.Contracts.Fleet;

/// <summary>An enrollment token, as a machine reads it.</summary>
/// <param name="Url">The fleet server, without a path.</param>
/// <param name="AuthoritySha256">The fingerprint of its CA.</param>
public sealed partial record FleetEnrollmentToken(string Url, string AuthoritySha256, string Secret)
{
    /// <exception cref="HoldfastException"><c>fleet.token-invalid</c>.</exception>
    public static FleetEnrollmentToken Parse(string text) =>
        Form().Match(text) is { Success: true, Groups: var parts }
        && Uri.TryCreate(parts[1].Value, UriKind.Absolute, out _)
            ? new(parts[1].Value, parts[2].Value, parts[3].Value)
            : throw new HoldfastException(
                ErrorKind.Invalid,
                "fleet.token-invalid",
                "The enrollment token is not of the form hff1,URL,FINGERPRINT,SECRET.",
                "Copy all of it, or create another: holdfast fleet add NAME"
            );

    [GeneratedRegex(@"^hff1,(https://[A-Za-z0-9._:\[\]-]+)/?,([0-9a-f]{64}),([A-Za-z0-9._+/=-]+)\z")]
    private static partial Regex Form();
}
