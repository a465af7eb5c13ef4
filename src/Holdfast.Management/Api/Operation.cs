using System.Collections.Immutable;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Cluster.Access;
using Holdfast.Contracts;
using Holdfast.Contracts.Approvals;
using Holdfast.Hosting;
using Holdfast.Management.People;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Management.Api;

/// <summary>A contract with its handler, as the REST API serves it. See <see cref="ContractHandlers"/>.</summary>
internal sealed record Operation(Contract Contract, Func<HttpContext, Person, Task> Handle)
{
    public string Method => Contract.Method;

    /// <summary>Gets the path below <c>/api/v1</c>, with parameters in braces.</summary>
    public string Path => Contract.RestPath;

    public AccessLevel Level => Contract.Level;

    public string Summary => Contract.Summary;

    public ImmutableArray<string> Areas => Contract.Areas;

    public IReadOnlyList<DestructiveAct> Acts => Contract.Acts;

    public bool Changes => Contract.Changes;

    public IReadOnlyDictionary<string, string> Query { get; } = Contract.Query.ToDictionary();

    /// <summary>Gets the body's shape; null when it has none, or a text.</summary>
    public JsonTypeInfo? Body => Contract.RequestType is { } type && TextBody is null ? ContractJson.Of(type) : null;

    /// <summary>Gets the answer's shape; null for streams and files.</summary>
    public JsonTypeInfo? Answer => StreamAnswer is null ? ContractJson.Of(Contract.ResponseType) : null;

    /// <summary>Gets the media type of a body that is no JSON; null when it is, or there is none.</summary>
    public string? TextBody => Contract.RequestType == typeof(string) ? "application/yaml" : null;

    /// <summary>Gets the media type of an answer that is no JSON; null when it is.</summary>
    public string? StreamAnswer { get; } =
        Contract.ResponseType == typeof(Stream) ? Contract.ResponseMediaType
        : Contract.ResponseType.Name == typeof(IAsyncEnumerable<>).Name ? "application/x-ndjson"
        : null;

    /// <summary>The same operation, with the secrets in its responses masked for callers below administrator.</summary>
    public Operation Masked() => this with { Handle = (http, by) => MaskingStream.ServeAsync(http, by.Level, context => Handle(context, by)) };
}
