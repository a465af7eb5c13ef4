using System.Text.RegularExpressions;
using Holdfast.Cluster.Naming;

namespace Holdfast.Management.People;

/// <summary>
/// The name of a local user: a plain name or an email address, in lowercase. It has no space or colon, which mark the
/// principals of tokens, Unix accounts and SSO users.
/// </summary>
public static partial class UserName
{
    /// <summary>The record format for email addresses. An older node could not disable such a user.</summary>
    public const int EmailSinceFormat = 4;
    private const int MaxLength = 254;

    public static bool IsEmail(string? name) => name is { Length: <= MaxLength } && Email().IsMatch(name);

    /// <summary>Lets users type their email address in any case.</summary>
    public static string Normalize(string name) =>
        name is { Length: <= MaxLength } && name.Contains('@', StringComparison.Ordinal)
            ? name.ToLowerInvariant()
            : name;

    /// <exception cref="HoldfastException">Code <c>name.invalid</c>.</exception>
    public static void Require(string name)
    {
        if (!EntityName.IsValid(name) && !IsEmail(name))
            throw new HoldfastException(
                ErrorKind.Invalid,
                "name.invalid",
                $"'{name}' is not a valid user name.",
                "Use an email address in lowercase, or 1 to 63 of a-z, 0-9 and '-' with no '-' at either end."
            );
    }

    [GeneratedRegex(@"^[a-z0-9_][a-z0-9._+'-]*@[a-z0-9-]+(?:\.[a-z0-9-]+)*\z")]
    private static partial Regex Email();
}
