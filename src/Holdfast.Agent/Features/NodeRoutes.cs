using System.Text.Json.Serialization.Metadata;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Hosting;
using Microsoft.AspNetCore.Http;
using static Holdfast.Hosting.NodeApi;
using Progress = System.Collections.Generic.IAsyncEnumerable<Holdfast.Contracts.Nodes.ProgressLine>;

namespace Holdfast.Agent.Features;

/// <summary>The endpoints that the features register: a handler for each contract, and the routes between nodes.</summary>
internal sealed class NodeRoutes
{
    private readonly Dictionary<string, RequestDelegate> _handlers;
    private readonly List<(string? Method, string Pattern, RequestDelegate Handle)> _peer;
    private readonly Action _requireAvailable;

    /// <param name="requireAvailable">Throws when the node must not serve requests about the cluster.</param>
    public NodeRoutes(Action requireAvailable)
        : this([], [], requireAvailable) { }

    private NodeRoutes(
        Dictionary<string, RequestDelegate> handlers,
        List<(string?, string, RequestDelegate)> peer,
        Action requireAvailable
    ) => (_handlers, _peer, _requireAvailable) = (handlers, peer, requireAvailable);

    /// <summary>Gets the same routes, for endpoints that also answer while the node is unavailable.</summary>
    public NodeRoutes Always => new(_handlers, _peer, () => { });

    /// <summary>Gets the routes that only other nodes may call. A null method matches all.</summary>
    public IReadOnlyList<(string? Method, string Pattern, RequestDelegate Handle)> Peer => _peer;

    public RequestDelegate? Find(Contract contract) => _handlers.GetValueOrDefault(contract.ToString());

    public RequestDelegate? FindManagementProxy() => _handlers.GetValueOrDefault(ManagementRole.ProxyPath);

    public void Map<T>(Contract<T> contract, Func<HttpContext, T> handle) =>
        Map(contract, http => Task.FromResult(handle(http)));

    public void Map<T>(Contract<T> contract, Func<HttpContext, Task<T>> handle) =>
        MapRaw(contract, http => AnswerAsync(http, ContractJson.Of<T>(), () => handle(http)));

    public void Map<TRequest, T>(Contract<TRequest, T> contract, Func<HttpContext, TRequest, Task<T>> handle) =>
        MapRaw(contract, http =>
            AnswerAsync(http, ContractJson.Of<T>(), async () => await handle(http, await ReadAsync<TRequest>(http)))
        );

    /// <summary>Maps an operation whose handler returns the message for the user.</summary>
    public void Map(Contract<Done> contract, Func<HttpContext, Task<string>> handle) =>
        MapRaw(contract, http => DoneAsync(http, () => handle(http)));

    /// <inheritdoc cref="Map(Contract{Done}, Func{HttpContext, Task{string}})"/>
    public void Map<TRequest>(Contract<TRequest, Done> contract, Func<HttpContext, TRequest, Task<string>> handle) =>
        MapRaw(contract, http => DoneAsync(http, async () => await handle(http, await ReadAsync<TRequest>(http))));

    /// <summary>Maps a long operation. Its handler reports steps, and returns the result or null to be called again.</summary>
    public void MapProgress(Contract<Progress> contract, Func<HttpContext, Func<string, Task>, Task<string?>> handle) =>
        MapRaw(contract, http => ProgressAsync(http, report => handle(http, report)));

    /// <inheritdoc cref="MapProgress(Contract{Progress}, Func{HttpContext, Func{string, Task}, Task{string}})"/>
    public void MapProgress<TRequest>(
        Contract<TRequest, Progress> contract,
        Func<HttpContext, TRequest, Func<string, Task>, Task<string>> handle
    ) =>
        MapRaw(contract, http =>
            ProgressAsync(http, async report => await handle(http, await ReadAsync<TRequest>(http), report))
        );

    /// <summary>Maps an operation that returns a small file.</summary>
    public void MapFile<TRequest>(
        Contract<TRequest, Stream> contract,
        Func<HttpContext, TRequest, Task<byte[]>> handle
    ) => MapRaw(contract, http => BytesAsync(http, async () => await handle(http, await ReadAsync<TRequest>(http))));

    /// <summary>Maps a handler that reads the body and writes the response itself.</summary>
    public void MapRaw(Contract contract, RequestDelegate handle) =>
        _handlers.Add(contract.ToString(), Guard(contract, handle));

    public void MapManagementProxy(RequestDelegate handle) =>
        _handlers.Add(ManagementRole.ProxyPath, Guard(null, handle));

    /// <param name="route">Such as <c>GET /v1/peer/pulse</c>; without a method for all.</param>
    /// <param name="handle">Writes the response.</param>
    public void MapPeer(string route, RequestDelegate handle) =>
        _peer.Add(
            route.Split(' ') is [var method, var pattern]
                ? (method, pattern, Guard(null, handle))
                : (null, route, Guard(null, handle))
        );

    public void MapPeer<T>(string route, Func<JsonTypeInfo<T>> response, Func<HttpContext, Task<T>> handle) =>
        MapPeer(route, http => AnswerAsync(http, response(), () => handle(http)));

    /// <summary>Reads a body. Unknown fields are refused, except from the management service, which may be newer.</summary>
    public static async Task<T> ReadAsync<T>(HttpContext http)
    {
        if (typeof(T) == typeof(string))
            return (T)(object)await TextAsync(http);
        if (!http.Request.Path.StartsWithSegments("/v1/management"))
            RequestValidator.ValidateFields(await RequestValidator.PeekJsonAsync(http), ContractJson.Of<T>());
        return await BodyAsync(http, ContractJson.Of<T>());
    }

    /// <summary>Responds with an error, in the form that clients of the operation expect.</summary>
    public static Task RefuseAsync(HttpContext http, Contract? contract, HoldfastException error) =>
        contract?.ResponseType == typeof(Progress) ? ProgressAsync(http, _ => throw error) : ProblemAsync(http, error);

    private RequestDelegate Guard(Contract? contract, RequestDelegate handle) =>
        async http =>
        {
            try
            {
                _requireAvailable();
                await handle(http);
            }
            catch (HoldfastException error) when (!http.Response.HasStarted)
            {
                await RefuseAsync(http, contract, error);
            }
        };
}
