using System.Text;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Cluster.Nodes;
using Holdfast.Contracts;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Approvals;
using Holdfast.Contracts.Http;
using Holdfast.Contracts.Policies;
using Holdfast.Contracts.Users;
using Holdfast.Contracts.Vaults;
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

        if (type.Type == typeof(Policy) && ApiAliases.ResolvePolicyFields(fields))
        {
            http.Request.Body = new MemoryStream(Encoding.UTF8.GetBytes(fields.ToJsonString()));
            http.Request.ContentLength = http.Request.Body.Length;
        }

        foreach (var readOnly in FieldNames(ResponseTypeOf(type.Type)).Except(FieldNames(type)))
            fields.Remove(readOnly);
        RequestValidator.ValidateFields(fields, type);
    }

    /// <summary>What GET returns for the same object, where that is another type. Clients may send it back.</summary>
    private static JsonTypeInfo? ResponseTypeOf(Type request) =>
        request.Name switch
        {
            nameof(VaultPut) => RestJson.Default.VaultInfo,
            nameof(PersonPut) => RestJson.Default.PersonInfo,
            nameof(TokenAsked) => RestJson.Default.TokenInfo,
            nameof(MuteAsked) => AlertApiJson.Default.AlertMute,
            nameof(AlertComment) => RestJson.Default.AlertRow,
            nameof(ApprovalAnswer) or nameof(ApprovalRefusal) => RestJson.Default.ApprovalInfo,
            _ => null,
        };

    private static IEnumerable<string> FieldNames(JsonTypeInfo? type) =>
        type?.Properties.Select(property => property.Name) ?? [];
}
