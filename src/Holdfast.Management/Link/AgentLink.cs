using System.Net.Http.Json;
using System.Text.Json;
using Holdfast.Cluster;
using Holdfast.Contracts;
using Holdfast.Contracts.Http;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Tracing;

namespace Holdfast.Management.Link;

/// <summary>The node API of this node's agent, over its socket.</summary>
internal sealed class AgentLink : IDisposable
{
    private readonly HttpClient _http;
    private long _requests;

    public AgentLink(string socket) =>
        _http = new HttpClient(new TracedHandler(UnixHttp.HandlerFor(socket), "ask agent")) { Timeout = Timeout.InfiniteTimeSpan };

    /// <summary>Gets how many requests have been sent.</summary>
    public long Requests => Volatile.Read(ref _requests);

    /// <summary>Calls an operation without a body.</summary>
    /// <param name="caller">For whom, as <see cref="CallerText"/>; null for the service itself.</param>
    /// <exception cref="HoldfastException">The agent's problem, or <c>agent.not-running</c>.</exception>
    public Task<T> CallAsync<T>(Contract<T> call, CancellationToken cancellationToken, string? caller = null) => ReadAsync<T>(call.ToRequest(), caller, cancellationToken);

    /// <inheritdoc cref="CallAsync{T}"/>
    public Task<T> CallAsync<TBody, T>(Contract<TBody, T> call, TBody body, CancellationToken cancellationToken, string? caller = null) => ReadAsync<T>(call.ToRequest(body), caller, cancellationToken);

    /// <summary>Calls an operation that returns a file, which is read as it arrives.</summary>
    public Task<HttpResponseMessage> OpenAsync<TBody>(Contract<TBody, Stream> call, TBody body, CancellationToken cancellationToken, string? caller = null) => SendAsync(call.ToRequest(body), caller, cancellationToken);

    /// <summary>Calls an operation that returns a file, and reads all of it.</summary>
    public async Task<byte[]> DownloadAsync<TBody>(Contract<TBody, Stream> call, TBody body, CancellationToken cancellationToken, string? caller = null)
    {
        using var answer = await OpenAsync(call, body, cancellationToken, caller);
        return await answer.Content.ReadAsByteArrayAsync(cancellationToken);
    }

    /// <summary>Lines that go on until the agent ends or this is cancelled.</summary>
    public async IAsyncEnumerable<T> FollowAsync<T>(Contract<IAsyncEnumerable<T>> call, [System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var answer = await SendAsync(call.ToRequest(), cancellationToken);
        using var reader = new StreamReader(await answer.Content.ReadAsStreamAsync(cancellationToken));
        while (await reader.ReadLineAsync(cancellationToken) is { } line)
        {
            if (line.Length > 0) yield return JsonSerializer.Deserialize(line, ContractJson.Of<T>())!;
        }
    }

    /// <summary>Sends a request as it is; its answer is whatever the agent says.</summary>
    /// <exception cref="HoldfastException">Code <c>agent.not-running</c>.</exception>
    public async Task<HttpResponseMessage> ForwardAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        try
        {
            Interlocked.Increment(ref _requests);
            return await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
        }
        catch (HttpRequestException exception)
        {
            throw new HoldfastException(ErrorKind.Unavailable, "agent.not-running", $"The agent on this node is not responding: {exception.Message}", "It restarts automatically. Retry shortly.", exception);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _http.Dispose();

    private async Task<T> ReadAsync<T>(HttpRequestMessage request, string? caller, CancellationToken cancellationToken)
    {
        using var answer = await SendAsync(request, caller, cancellationToken);
        return (await answer.Content.ReadFromJsonAsync(ContractJson.Of<T>(), cancellationToken))!;
    }

    private Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, string? caller, CancellationToken cancellationToken)
    {
        if (caller is not null) request.Headers.TryAddWithoutValidation(CallerText.Header, caller);
        return SendAsync(request, cancellationToken);
    }

    private async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var answer = await ForwardAsync(request, cancellationToken);
        if (answer.IsSuccessStatusCode) return answer;
        using (answer)
        {
            var problem = await ProblemAsync(answer, cancellationToken);
            throw ApiProblems.ToException(problem);
        }
    }

    private static async Task<ApiProblem> ProblemAsync(HttpResponseMessage answer, CancellationToken cancellationToken)
    {
        try
        {
            if (await answer.Content.ReadFromJsonAsync(ApiJson.Default.ApiProblem, cancellationToken) is { } problem) return problem;
        }
        catch (JsonException)
        {
        }

        return new ApiProblem("", "", (int)answer.StatusCode, $"The agent returned HTTP {(int)answer.StatusCode}.", "agent.answer", "Check the agent's log.");
    }
}
