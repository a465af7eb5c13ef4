using System.Text.Json.Nodes;
using Holdfast.Hosting;

namespace Holdfast.Management.Api;

/// <summary>Standard names that requests may use for fields. Responses keep the original names.</summary>
internal static class ApiAliases
{
    /// <summary>Replaces the aliases in a policy with the stored names, and returns whether there were any.</summary>
    /// <exception cref="HoldfastException">Code <c>request.invalid</c>: a field is given under both names.</exception>
    public static bool ResolvePolicyFields(JsonObject policy)
    {
        var hadItems = Rename(policy, "items", "things");
        var hadVerifyWhen = Rename(policy["verification"], "verifyWhen", "proofWhen");
        return hadItems || hadVerifyWhen;
    }

    private static bool Rename(JsonNode? node, string alias, string name)
    {
        if (node is not JsonObject fields || !fields.TryGetPropertyValue(alias, out var value))
            return false;
        if (fields.ContainsKey(name))
            throw RequestValidator.Invalid($"'{alias}' is an alias of '{name}'; specify only one of them.");

        fields.Remove(alias);
        fields[name] = value;
        return true;
    }
}
