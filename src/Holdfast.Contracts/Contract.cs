using System.Collections.Immutable;
using Holdfast.Cluster.Access;
using Holdfast.Contracts.Approvals;
using Holdfast.Contracts.Effects;

namespace Holdfast.Contracts;

/// <summary>
/// One API operation. Servers route, authorize, audit and validate by it, clients build their requests from it, and
/// the OpenAPI document describes it. See the README of this project.
/// </summary>
public abstract record Contract
{
    private protected Contract(ApiGroup group, string route, Effect effects, DestructiveAct[] acts, string summary)
    {
        var space = route.IndexOf(' ', StringComparison.Ordinal);
        (Method, Path, Effects, Acts, Summary) = (route[..space], route[(space + 1)..], effects, [.. acts], summary);
        (Areas, Servers, Target, RestPath, IsAudited) = (
            [group.Area],
            group.Servers,
            Path,
            Path,
            Level > AccessLevel.Viewer
        );
    }

    public string Method { get; }

    /// <summary>Gets the path below <c>/v1</c> or <c>/api/v1</c>, with parameters in braces.</summary>
    public string Path { get; }

    /// <summary>Gets the path in the REST API, which is <see cref="Path"/> unless that is taken there.</summary>
    public string RestPath { get; init; }

    /// <summary>Gets a second path under which the REST API serves it, with the same parameters.</summary>
    public string? RestAlias { get; init; }

    /// <summary>Gets what it can do.</summary>
    public Effect Effects { get; }

    /// <summary>Gets the lowest access level that may call it.</summary>
    public AccessLevel Level => Impact.LevelOf(Effects);

    /// <summary>Gets the destructive actions that it can perform. Each may require a second administrator.</summary>
    public ImmutableArray<DestructiveAct> Acts { get; }

    public string Summary { get; }

    /// <summary>Gets the API areas that a limited token needs for it; the first is its OpenAPI tag.</summary>
    public ImmutableArray<string> Areas { get; init; }

    public ApiServers Servers { get; init; }

    /// <summary>Gets whether the agent records calls in the audit log, except dry runs. By default, all above viewer access.</summary>
    public bool IsAudited { get; init; }

    /// <summary>Gets whether the audit log leaves the body out, because it holds a secret or is huge.</summary>
    public bool HidesBody { get; init; }

    /// <summary>Gets the query parameters. A state-changing request with any other is refused.</summary>
    public ImmutableArray<(string Name, string Meaning)> Query { get; init; } = [];

    /// <summary>Gets the type of the body: null for none, <see cref="string"/> for YAML, otherwise JSON.</summary>
    public abstract Type? RequestType { get; }

    /// <summary>
    /// Gets the type of the response: <see cref="Stream"/> for a file, <see cref="IAsyncEnumerable{T}"/> for JSON
    /// lines, otherwise JSON.
    /// </summary>
    public abstract Type ResponseType { get; }

    /// <summary>Gets the media type of a <see cref="Stream"/> response.</summary>
    public string ResponseMediaType { get; init; } = "application/octet-stream";

    /// <summary>
    /// Gets the type that GET returns for the same object, where that is not the request type. Clients may send its
    /// additional fields back; they are ignored.
    /// </summary>
    public Type? ReadOnlyFieldsOf { get; init; }

    /// <summary>Gets whether the request opens a WebSocket, whose binary messages carry a <see cref="Stream"/>.</summary>
    public bool IsWebSocket { get; init; }

    /// <summary>Gets how long a client waits for the answer, if the operation takes longer than most.</summary>
    public TimeSpan? AnswerLimit { get; init; }

    public bool Changes => Method != "GET";

    /// <summary>Gets the path and query of one call; see <see cref="ContractCalls"/>.</summary>
    public string Target { get; internal init; }

    public sealed override string ToString() => $"{Method} {Path}";
}

/// <summary>An operation without a request body.</summary>
public sealed record Contract<TResponse> : Contract
{
    /// <summary>A GET request.</summary>
    public Contract(ApiGroup group, string path, string summary, Effect effects = Effect.Reads)
        : base(group, $"GET {path}", effects, [], summary) { }

    /// <summary>A state-changing request, such as <c>POST /roles/{role}/stop</c>.</summary>
    public Contract(ApiGroup group, string route, Effect effects, DestructiveAct[] acts, string summary)
        : base(group, route, effects, acts, summary) { }

    public override Type? RequestType => null;

    public override Type ResponseType => typeof(TResponse);
}

/// <summary>An operation with a request body.</summary>
public sealed record Contract<TRequest, TResponse> : Contract
{
    public Contract(ApiGroup group, string route, Effect effects, DestructiveAct[] acts, string summary)
        : base(group, route, effects, acts, summary) { }

    public override Type RequestType => typeof(TRequest);

    public override Type ResponseType => typeof(TResponse);
}
