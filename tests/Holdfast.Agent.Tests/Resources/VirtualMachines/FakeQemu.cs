using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using Holdfast.Agent.Resources.VirtualMachines.Backups;

namespace Holdfast.Agent.Tests.Resources.VirtualMachines;

/// <summary>The control monitor of a qemu and the channel of its guest agent.</summary>
internal sealed class FakeQemu : IDisposable
{
    private readonly List<Socket> _listeners = [];

    public FakeQemu(GuestFiles files)
    {
        Directory.CreateDirectory(files.Directory);
        _ = ServeAsync(files.Control, AnswerMonitor);
        _ = ServeAsync(files.GuestAgent, AnswerAgent);
    }

    public string State { get; set; } = "running";

    public bool IsAgentStarted { get; set; } = true;

    public bool AgentAnswers { get; set; } = true;

    /// <summary>Gets or sets what the guest agent replies to any command.</summary>
    public string AgentReply { get; set; } = "{}";

    public ConcurrentQueue<string> Commands { get; } = new();

    public void Dispose() => _listeners.ForEach(listener => listener.Dispose());

    private string AnswerMonitor(JsonNode request)
    {
        var result = (string?)request["execute"] switch
        {
            "query-status" => $$"""{"status":"{{State}}"}""",
            "query-chardev" =>
                $$"""[{"label":"guest-agent","frontend-open":{{(IsAgentStarted ? "true" : "false")}}}]""",
            "query-block" => """[{"io-status":"ok"},{"io-status":"nospace","inserted":{"node-name":"disk1"}}]""",
            _ => "{}",
        };
        return $$"""{"return":{{result}},"id":{{request["id"]}}}""";
    }

    private string? AnswerAgent(JsonNode request) =>
        !AgentAnswers ? null
        : request["arguments"]?["id"] is { } id ? $$"""{"return":{{id}}}"""
        : AgentReply;

    private async Task ServeAsync(string path, Func<JsonNode, string?> answer)
    {
        var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        _listeners.Add(listener);
        listener.Bind(new UnixDomainSocketEndPoint(path));
        listener.Listen();
        while (true)
            _ = ServeClientAsync(await listener.AcceptAsync(), answer);
    }

    private async Task ServeClientAsync(Socket socket, Func<JsonNode, string?> answer)
    {
        await using var client = new NetworkStream(socket, ownsSocket: true);
        using var reader = new StreamReader(client, Encoding.Latin1, detectEncodingFromByteOrderMarks: false);
        while (await reader.ReadLineAsync() is { } line)
        {
            var request = JsonNode.Parse(line.TrimStart('\xFF'))!;
            Commands.Enqueue((string)request["execute"]!);
            if (answer(request) is not { } reply)
                return;
            await client.WriteAsync(Encoding.UTF8.GetBytes(reply + "\n"));
        }
    }
}
