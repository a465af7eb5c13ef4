using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Hosting;
using Holdfast.Management.People;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Management.Api;

/// <summary>Binds a handler to a contract. A handler of another request or response type does not compile.</summary>
internal static class ContractHandlers
{
    public static Operation HandledBy<T>(this Contract<T> contract, Func<HttpContext, Person, Task<T>> handle) =>
        new(contract, (http, by) => NodeApi.AnswerAsync(http, ContractJson.Of<T>(), () => handle(http, by)));

    public static Operation HandledBy<TBody, T>(
        this Contract<TBody, T> contract,
        Func<HttpContext, Person, TBody, Task<T>> handle
    ) =>
        new(contract, (http, by) =>
            NodeApi.AnswerAsync(http, ContractJson.Of<T>(), async () =>
                await handle(http, by, await ReadAsync<TBody>(http))
            )
        );

    /// <summary>Binds a handler that returns the message of its <see cref="Done"/>.</summary>
    public static Operation HandledBy(this Contract<Done> contract, Func<HttpContext, Person, Task<string>> handle) =>
        new(contract, (http, by) => NodeApi.DoneAsync(http, () => handle(http, by)));

    /// <summary>Binds a handler that writes the response itself.</summary>
    public static Operation StreamedBy(this Contract<Stream> contract, Func<HttpContext, Person, Task> write) =>
        new(contract, write);

    private static async Task<T> ReadAsync<T>(HttpContext http) =>
        typeof(T) == typeof(string)
            ? (T)(object)await NodeApi.TextAsync(http)
            : await NodeApi.BodyAsync(http, ContractJson.Of<T>());
}
