using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Holdfast.Contracts.Helpers;

/// <summary>Work that the agent runs once, in a process of its own: <c>holdfast helper NAME SOCKET</c>.</summary>
/// <param name="json">A context that has both types.</param>
public sealed class HelperCall<TRequest, TResult>(string name, JsonSerializerContext json)
{
    public string Name => name;

    public JsonTypeInfo<TRequest> RequestType => TypeOf<TRequest>();

    public JsonTypeInfo<TResult> ResultType => TypeOf<TResult>();

    public HelperHandler HandledBy(Func<TRequest, HelperContext, CancellationToken, Task<TResult>> handle) =>
        new(name, async (request, context, stop) =>
            JsonSerializer.SerializeToUtf8Bytes(
                await handle(request.Deserialize(RequestType)!, context, stop),
                ResultType
            )
        );

    private JsonTypeInfo<T> TypeOf<T>() =>
        json.GetTypeInfo(typeof(T)) as JsonTypeInfo<T>
        ?? throw new InvalidOperationException($"Add [JsonSerializable] for {typeof(T)} to {json.GetType().Name}.");
}
