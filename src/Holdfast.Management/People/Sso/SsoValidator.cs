using Holdfast.Cluster.Access;
using Holdfast.Contracts.Users;

namespace Holdfast.Management.People.Sso;

/// <summary>Validates the settings of single sign-on. Pure.</summary>
public static class SsoValidator
{
    private const int MostGroups = 100;
    private const int MostScopes = 20;
    private const int LongestText = 255; // The limit of a subject in OpenID Connect Core, section 2.
    private const int LongestSecret = 4096;

    /// <summary>Plain HTTP would expose codes, secrets and keys, except on this machine.</summary>
    public static bool IsProtected(string? url) =>
        Uri.TryCreate(url, UriKind.Absolute, out var uri)
        && uri is { UserInfo: "" } and ({ Scheme: "https" } or { Scheme: "http", IsLoopback: true });

    /// <summary>Returns the settings with their defaults.</summary>
    /// <exception cref="HoldfastException">Code <c>sso.invalid</c>, with every mistake.</exception>
    public static SsoSettings Validate(SsoSettings sso)
    {
        Require(ClientProblems(sso.Issuer, sso.ClientId).Concat(Problems(sso)));
        return sso with
        {
            ConsoleUrl = new Uri(sso.ConsoleUrl).GetLeftPart(UriPartial.Authority),
            Scopes = sso.Scopes ?? ["profile", "email"],
        };
    }

    public static void Validate(SsoClientSecret client) =>
        Require(
            ClientProblems(client.Issuer, client.ClientId)
                .Concat(TextProblems("clientSecret", client.ClientSecret, LongestSecret))
        );

    public static void ValidateSubject(string subject) => Require(TextProblems("subject", subject));

    private static IEnumerable<string> ClientProblems(string issuer, string clientId)
    {
        if (!IsAddress(issuer))
            yield return $"issuer: must be an HTTPS URL of at most {LongestText} characters, without a query.";
        foreach (var problem in TextProblems("clientId", clientId))
            yield return problem;
    }

    private static IEnumerable<string> Problems(SsoSettings sso)
    {
        if (!IsAddress(sso.ConsoleUrl) || new Uri(sso.ConsoleUrl).AbsolutePath != "/")
            yield return "consoleUrl: must be an address such as https://holdfast.example.org:7400, without a path.";
        foreach (var problem in TextProblems("groupsClaim", sso.GroupsClaim))
            yield return problem;
        if (sso.Groups.Count is 0 or > MostGroups)
            yield return $"groups: must map 1 to {MostGroups} groups to access levels.";
        foreach (var (index, group) in sso.Groups.Take(MostGroups).Index())
        {
            if (!IsText(group?.Name, LongestText))
                yield return $"groups[{index}].name: must be one line of 1 to {LongestText} characters.";
            else if (group!.Level is not (AccessLevel.Viewer or AccessLevel.Operator or AccessLevel.Admin))
                yield return $"groups[{index}].level: must be viewer, operator or admin.";
            else if (sso.Groups.Take(index).Any(other => other?.Name == group.Name))
                yield return $"groups[{index}].name: '{group.Name}' is listed twice.";
        }

        if (sso.Scopes is { } scopes && (scopes.Count > MostScopes || !scopes.All(IsScope)))
            yield return $"scopes: must be at most {MostScopes} names without spaces.";
    }

    private static IEnumerable<string> TextProblems(string field, string text, int longest = LongestText) =>
        IsText(text, longest) ? [] : [$"{field}: must be one line of 1 to {longest} characters."];

    private static bool IsText(string? text, int longest) =>
        !string.IsNullOrWhiteSpace(text) && text.Length <= longest && !text.Any(char.IsControl);

    private static bool IsScope(string? scope) => IsText(scope, LongestText) && !scope!.Any(char.IsWhiteSpace);

    private static bool IsAddress(string url) =>
        IsScope(url) && IsProtected(url) && new Uri(url) is { Query: "", Fragment: "" };

    private static void Require(IEnumerable<string> problems)
    {
        if (string.Join('\n', problems) is { Length: > 0 } message)
            throw new HoldfastException(ErrorKind.Invalid, "sso.invalid", message, "Nothing was changed.");
    }
}
