using System.Text;
using System.Text.Json.Nodes;
using Holdfast.Cluster.Access;
using Holdfast.Cluster.Nodes;
using Holdfast.Configuration.Secrets;
using Holdfast.Contracts;
using Holdfast.Contracts.Policies;
using Holdfast.Contracts.Settings;
using Holdfast.Hosting;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Management.Api;

/// <summary>
/// Validates a state-changing request against its <see cref="Operation"/>, before it uses up an idempotency key, is
/// queued for approval or is forwarded to the agent.
/// </summary>
internal static class RequestFilter
{
    /// <exception cref="HoldfastException">Code <c>request.invalid</c>.</exception>
    public static async Task ValidateAsync(HttpContext http, Operation operation)
    {
        if (!operation.Changes)
            return;

        RequestValidator.ValidateQuery(http.Request.Query, [.. operation.Query.Keys]);

        // The readers of YAML and of node settings reject unknown keys themselves, with their own error codes.
        if (operation.TextBody is not null || operation.Body?.Type == typeof(NodeSettings))
            return;

        var body = await RequestValidator.PeekJsonAsync(http);
        if (operation.Body is not { } type)
        {
            RequestValidator.ValidateEmpty(body);
            return;
        }

        if (body is not JsonObject fields)
            throw RequestValidator.Invalid("The request body must be a JSON object.");

        // An operator's preview may repeat what the operator has read; it stores nothing.
        // Configuration files are checked by their readers, which can name the line.
        var values = type.Type == typeof(ConfigurationRequest) ? fields["secrets"] : fields;
        if (
            operation.Level == AccessLevel.Admin
            && values?.ToJsonString().Contains(SecretText.Masked, StringComparison.Ordinal) == true
        )
            throw RequestValidator.Invalid($"The request {SecretText.MaskedValueProblem}");

        if (type.Type == typeof(Policy) && ApiAliases.ResolvePolicyFields(fields))
        {
            http.Request.Body = new MemoryStream(Encoding.UTF8.GetBytes(fields.ToJsonString()));
            http.Request.ContentLength = http.Request.Body.Length;
        }

        foreach (var readOnly in FieldNames(operation.Contract.ReadOnlyFieldsOf).Except(FieldNames(type.Type)))
            fields.Remove(readOnly);
        RequestValidator.ValidateFields(fields, type);
    }

    private static IEnumerable<string> FieldNames(Type? type) =>
        type is null ? [] : ContractJson.Of(type).Properties.Select(property => property.Name);
}
