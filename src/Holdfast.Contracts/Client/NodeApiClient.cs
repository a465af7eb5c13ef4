using System.Net;
using System.Net.WebSockets;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Cluster;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Tracing;

namespace Holdfast.Contracts.Client;

/// <summary>Speaks the node API over the agent's Unix socket, or over another connection to an agent. Every error it throws is an answer: a <see cref="HoldfastException"/> with a code and a hint.</summary>
public sealed class NodeApiClient : IClusterClient, IDisposable
{
    /// <summary>A quorum recovery waits for the longest lease, and starts etcd twice.</summary>
    public static readonly TimeSpan QuorumRecoveryLimit = TimeSpan.FromMinutes(5);

    private readonly string _address;
    private readonly TimeProvider _time;
    private readonly HttpMessageInvoker _http;

    public NodeApiClient(AgentSocket socket, TimeProvider time)
        : this(socket.Path, socket.ConnectAsync, time)
    {
    }

    /// <param name="address">Names the agent in errors.</param>
    public NodeApiClient(string address, Func<CancellationToken, ValueTask<Stream>> connect, TimeProvider time)
    {
        _address = address;
        _time = time;
        // Each of these that is left on costs milliseconds of start-up and means nothing on a local socket.
        _http = new HttpMessageInvoker(new TracedHandler(new SocketsHttpHandler
        {
            UseProxy = false,
            UseCookies = false,
            AllowAutoRedirect = false,
            ActivityHeadersPropagator = null,
            ConnectCallback = (_, cancellationToken) => connect(cancellationToken),
        }, "ask agent"));
    }

    /// <summary>Gets the socket's path, or the name of a remote agent.</summary>
    public string Address => _address;

    // Longer than any store commit with its retries; an agent that says nothing for so long is stuck.
    public TimeSpan AnswerLimit { get; set; } = TimeSpan.FromSeconds(30);

    public Task<T> CallAsync<T>(Contract<T> contract, CancellationToken cancellationToken) =>
        AskAsync(contract.ToRequest(), ClientJson.ForReading<T>(), cancellationToken, contract.AnswerLimit);

    public Task<T> CallAsync<TBody, T>(Contract<TBody, T> contract, TBody body, CancellationToken cancellationToken) =>
        AskAsync(contract.ToRequest(body), ClientJson.ForReading<T>(), cancellationToken, contract.AnswerLimit);

    /// <summary>A JSON document as it came; only that it is one is checked.</summary>
    public Task<string> GetTextAsync(Contract contract, CancellationToken cancellationToken) =>
        AskAsync(contract.ToRequest(), ReadJsonTextAsync, cancellationToken);

    /// <summary>A JSON object with all its fields, including those that this version does not know.</summary>
    public Task<JsonObject> GetObjectAsync(Contract contract, CancellationToken cancellationToken) =>
        AskAsync(contract.ToRequest(), ClientJson.Default.JsonObject, cancellationToken);

    /// <summary>Sends an object from <see cref="GetObjectAsync"/> back, so that unknown fields are preserved.</summary>
    public Task<T> SendObjectAsync<TBody, T>(Contract<TBody, T> contract, JsonObject body, CancellationToken cancellationToken)
    {
        var request = contract.ToRequest();
        request.Content = new StringContent(body.ToJsonString(), Encoding.UTF8, "application/json");
        return AskAsync(request, ClientJson.ForReading<T>(), cancellationToken);
    }

    /// <summary>A file as it came.</summary>
    public Task<byte[]> DownloadAsync(Contract<Stream> contract, CancellationToken cancellationToken) =>
        AskAsync(contract.ToRequest(), (content, stop) => content.ReadAsByteArrayAsync(stop), cancellationToken);

    /// <summary>Copies a file of any size to a stream, without a time limit.</summary>
    public async Task DownloadAsync(Contract<Stream> contract, Stream destination, CancellationToken cancellationToken)
    {
        using var response = await SendAsync(contract.ToRequest(), cancellationToken);
        await using var content = await response.Content.ReadAsStreamAsync(cancellationToken);
        await content.CopyToAsync(destination, cancellationToken);
    }

    /// <summary>Lines of an NDJSON stream as they arrive; ends when the agent ends it.</summary>
    public IAsyncEnumerable<T> FollowAsync<T>(Contract<IAsyncEnumerable<T>> contract, CancellationToken cancellationToken) =>
        StreamAsync(contract.ToRequest(), ClientJson.ForReading<T>(), cancellationToken);

    /// <inheritdoc cref="FollowAsync{T}"/>
    public IAsyncEnumerable<T> FollowAsync<TBody, T>(Contract<TBody, IAsyncEnumerable<T>> contract, TBody body, CancellationToken cancellationToken) =>
        StreamAsync(contract.ToRequest(body), ClientJson.ForReading<T>(), cancellationToken);

    /// <summary>Opens the WebSocket of a contract that <see cref="Contract.IsWebSocket"/>.</summary>
    public async Task<WebSocket> OpenWebSocketAsync(Contract<Stream> contract, CancellationToken cancellationToken)
    {
        var request = contract.ToRequest();
        Http.WebSocketHandshake.AddTo(request);
        var response = await SendAsync(request, cancellationToken);
        return WebSocket.CreateFromStream(await response.Content.ReadAsStreamAsync(cancellationToken), new WebSocketCreationOptions());
    }

    public void Dispose() => _http.Dispose();

    private static async Task<string> ReadJsonTextAsync(HttpContent content, CancellationToken cancellationToken)
    {
        var bytes = await content.ReadAsByteArrayAsync(cancellationToken);
        CheckIsJson(bytes);
        return Encoding.UTF8.GetString(bytes);
    }

    private static void CheckIsJson(ReadOnlySpan<byte> bytes)
    {
        var reader = new Utf8JsonReader(bytes);
        while (reader.Read())
        {
            if (reader.TokenType == JsonTokenType.Null && reader.CurrentDepth == 0) throw new JsonException("it was empty");
        }
    }

    private Task<T> AskAsync<T>(
        HttpRequestMessage request, JsonTypeInfo<T> answer, CancellationToken cancellationToken, TimeSpan? within = null
    ) =>
        AskAsync(request, async (content, stop) =>
        {
            // Not from the stream, whose reader would first have to be JIT-compiled.
            var body = await content.ReadAsByteArrayAsync(stop);
            return JsonSerializer.Deserialize(body, answer) ?? throw new JsonException("it was empty");
        }, cancellationToken, within);

    private async Task<T> AskAsync<T>(
        HttpRequestMessage request,
        Func<HttpContent, CancellationToken, Task<T>> read,
        CancellationToken cancellationToken,
        TimeSpan? within = null)
    {
        var wait = within ?? AnswerLimit;
        using var limit = new CancellationTokenSource(wait, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            using var response = await SendAsync(request, either.Token);
            return await read(response.Content, either.Token);
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            throw new HoldfastException(ErrorKind.Unavailable, "agent.timeout",
                $"The agent on {_address} did not respond within {wait.TotalSeconds:0} seconds.",
                "Check its log: journalctl -u holdfast.");
        }
        catch (JsonException wrong)
        {
            throw NotUnderstood(wrong.Message);
        }
        catch (Exception broken) when (broken is HttpRequestException or IOException)
        {
            throw Lost(broken);
        }
    }

    private async IAsyncEnumerable<T> StreamAsync<T>(HttpRequestMessage request, JsonTypeInfo<T> line, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var response = await SendAsync(request, cancellationToken);
        using var reader = new StreamReader(await response.Content.ReadAsStreamAsync(cancellationToken), Encoding.UTF8);
        while (await NextLineAsync(reader, cancellationToken) is { } text)
        {
            if (text.Length > 0) yield return Parse(text, line); // An empty line keeps an idle connection alive.
        }
    }

    private async Task<string?> NextLineAsync(StreamReader reader, CancellationToken cancellationToken)
    {
        try
        {
            return await reader.ReadLineAsync(cancellationToken);
        }
        catch (Exception broken) when (broken is HttpRequestException or IOException)
        {
            throw Lost(broken);
        }
    }

    private async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        HttpResponseMessage response;
        try
        {
            response = await _http.SendAsync(request, cancellationToken);
        }
        catch (HttpRequestException failure) when (failure.InnerException is HoldfastException answer)
        {
            throw answer;
        }
        catch (Exception broken) when (broken is HttpRequestException or IOException)
        {
            throw Lost(broken);
        }

        if (response.StatusCode == HttpStatusCode.SwitchingProtocols) return response;
        if (response.IsSuccessStatusCode && response.StatusCode != HttpStatusCode.Accepted) return response;
        using (response)
        {
            var body = await response.Content.ReadAsStringAsync(cancellationToken);
            throw response.StatusCode == HttpStatusCode.Accepted ? Waiting(body) : Refusal(response.StatusCode, body);
        }
    }

    // Nothing was done: whoever runs a script must not take it for done.
    private static HoldfastException Waiting(string body)
    {
        var asked = JsonSerializer.Deserialize(body, RestJson.Default.ApprovalAsked);
        return new HoldfastException(ErrorKind.Conflict, "approval.waiting", asked?.Message ?? "The request is waiting for approval.", $"Another administrator can approve it: holdfast approval approve {asked?.Approval.Id}");
    }

    private HoldfastException Refusal(HttpStatusCode status, string body) =>
        ReadProblem(body) is { } problem ? Problems.ToException(problem with { Status = (int)status }) : Problems.OfStatus(status, _address);

    private static ApiProblem? ReadProblem(string body)
    {
        try
        {
            var problem = JsonSerializer.Deserialize(body, ApiJson.Default.ApiProblem);
            return problem is { Code: not null, Detail: not null } ? problem : null;
        }
        catch (JsonException)
        {
            return null; // Whatever answered does not speak the node API; the status still says something.
        }
    }

    private T Parse<T>(string text, JsonTypeInfo<T> type)
    {
        try
        {
            return JsonSerializer.Deserialize(text, type) ?? throw NotUnderstood("a line was empty");
        }
        catch (JsonException wrong)
        {
            throw NotUnderstood(wrong.Message);
        }
    }

    private AgentFaultException NotUnderstood(string why) => new("agent.bad-answer", $"Invalid response from the agent on {_address}: {why.TrimEnd('.')}.",
        "The agent and this command may be of different versions; restart the agent.");

    private HoldfastException Lost(Exception inner) => new(ErrorKind.Unavailable, "agent.connection-lost", $"The agent on {_address} closed the connection before responding.",
        "The request may have taken effect. Check 'holdfast cluster status' before you retry.", inner);
}
