using System.Text.Json;

namespace Holdfast.Management.People.Sso;

/// <summary>The claims of an ID token and, if it was requested, of the UserInfo response. Pure.</summary>
internal sealed class ClaimSet(IEnumerable<JsonElement> documents)
{
    private static readonly string[] ProtocolClaims = ["iss", "aud", "exp", "iat", "nbf", "nonce", "at_hash", "jti"];

    private readonly List<(string Path, JsonElement Value)> _claims =
    [
        .. documents.SelectMany(document => Flatten(document, "")),
    ];

    /// <summary>Gets the names that the groups claim could be set to, lists first.</summary>
    public IEnumerable<string> Names =>
        _claims
            .OrderBy(claim => claim.Value.ValueKind != JsonValueKind.Array)
            .Select(claim => claim.Path)
            .Except(ProtocolClaims);

    /// <summary>The values of a claim. A nested one is named by its path, such as <c>realm_access.roles</c>.</summary>
    public IReadOnlyList<string> ValuesOf(string path) =>
        [.. _claims.Where(claim => claim.Path == path).SelectMany(claim => Texts(claim.Value)).Distinct()];

    /// <summary>Whether a reference arrived in place of the claim, as from Entra ID above 200 groups.</summary>
    public bool HasOverage(string path) =>
        ValuesOf(path).Count == 0
        && (ValuesOf($"_claim_names.{path}").Count > 0 || (path == "groups" && ValuesOf("hasgroups") is ["true"]));

    private static IEnumerable<(string, JsonElement)> Flatten(JsonElement claims, string prefix) =>
        claims
            .EnumerateObject()
            .SelectMany(claim =>
                claim.Value.ValueKind == JsonValueKind.Object
                    ? Flatten(claim.Value, $"{prefix}{claim.Name}.")
                    : [(prefix + claim.Name, claim.Value)]
            );

    private static IEnumerable<string> Texts(JsonElement value) =>
        value.ValueKind switch
        {
            JsonValueKind.Array => value.EnumerateArray().SelectMany(Texts),
            JsonValueKind.String => value.GetString() is { Length: > 0 } text ? [text] : [],
            JsonValueKind.Null => [],
            _ => [value.GetRawText()],
        };
}
