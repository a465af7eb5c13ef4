using System.Net;
using System.Net.Sockets;
using System.Text.Json;

namespace Holdfast.Lab.Hosts;

/// <content>
/// The agent's node API, asked at the host's own socket from the outside. Who looks again and again does it here: a command takes a quarter
/// of a second of a processor, and would be too late for what takes milliseconds.
/// </content>
public sealed partial class LabHost
{
    /// <summary>What the agent answers to a GET, which is what the command's <c>--json</c> prints; null when it does not answer, or with an error.</summary>
    /// <param name="what">What is looked at, below <c>/v1/</c>: <c>cluster</c>, <c>nodes</c>, <c>roles</c> and so on.</param>
    public async Task<JsonElement?> LookAsync(string what)
    {
        using var answer = await AskAgentAsync(HttpMethod.Get, what);
        if (answer?.IsSuccessStatusCode != true) return null;
        using var document = JsonDocument.Parse(await answer.Content.ReadAsByteArrayAsync());
        return document.RootElement.Clone();
    }

    /// <summary>Has the agent delete something, as tests clear up; returns whether it is gone or was not there.</summary>
    /// <param name="what">What is deleted, below <c>/v1/</c>: <c>roles/web</c>.</param>
    public async Task<bool> DeleteAsync(string what)
    {
        using var answer = await AskAgentAsync(HttpMethod.Delete, what);
        return answer is { IsSuccessStatusCode: true } or { StatusCode: HttpStatusCode.NotFound };
    }

    /// <summary>Has the agent resume a node, which also forgets its losses and ends its quarantine; returns whether it did.</summary>
    public async Task<bool> ResumeNodeAsync(string node)
    {
        using var answer = await AskAgentAsync(HttpMethod.Post, $"nodes/{node}/resume");
        return answer is { IsSuccessStatusCode: true };
    }

    // With its whole content; null when there is no answer.
    private async Task<HttpResponseMessage?> AskAgentAsync(HttpMethod method, string what)
    {
        using var agent = new HttpClient(new SocketsHttpHandler { ConnectCallback = async (_, cancellationToken) => await ConnectAgentAsync(cancellationToken) }) { Timeout = Limit };
        using var question = new HttpRequestMessage(method, new Uri($"http://agent/v1/{what}"));
        try
        {
            return await agent.SendAsync(question);
        }
        catch (Exception exception) when (exception is HttpRequestException or TaskCanceledException)
        {
            return null;
        }
    }

    private async Task<NetworkStream> ConnectAgentAsync(CancellationToken cancellationToken)
    {
        if (!IsOn) throw NoPower();
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint($"/proc/{InitId}/root/run/holdfast/agent.sock"), cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
