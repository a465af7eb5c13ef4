using System.Text.Json.Nodes;

namespace Holdfast.Management.Declarations.Shapes;

/// <summary>Where a secret is in an object.</summary>
/// <param name="Key">Its path in a file, such as <c>mail.password</c>.</param>
internal sealed record SecretField(string Key, IReadOnlyList<string> JsonPath, SecretShape Shape)
{
    /// <summary>Stands for a secret whose value is not at hand. It is valid both as a password and as a URL.</summary>
    public const string Unopened = "https://secret.invalid/unopened";

    public JsonNode? In(JsonNode? value) => JsonPath.Aggregate(value, (node, name) => node?[name]);

    public void Set(JsonNode value, JsonNode? secret) =>
        JsonPath.SkipLast(1).Aggregate(value, (node, name) => node[name]!)[JsonPath[^1]] = secret;

    public SecretField Below(ShapeField parent) => new($"{parent.Key}.{Key}", [parent.JsonName, .. JsonPath], Shape);
}
