using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;

namespace Holdfast.Cli.Tests.VirtualMachines;

/// <summary>Answers as qemu-guest-agent does.</summary>
internal sealed class FakeGuestAgent : IDisposable
{
    private readonly Socket _listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
    private readonly Func<string, Task<string?>> _answer;

    /// <param name="answer">Returns the reply to a command, or null to close the connection.</param>
    public FakeGuestAgent(string path, Func<string, Task<string?>> answer)
    {
        _answer = answer;
        _listener.Bind(new UnixDomainSocketEndPoint(path));
        _listener.Listen();
        _ = RunAsync();
    }

    public ConcurrentQueue<string> Commands { get; } = new();

    public void Dispose() => _listener.Dispose();

    private async Task RunAsync()
    {
        while (true)
        {
            await using var channel = new NetworkStream(await _listener.AcceptAsync(), ownsSocket: true);
            using var reader = new StreamReader(channel, Encoding.Latin1, detectEncodingFromByteOrderMarks: false);
            while (await reader.ReadLineAsync() is { } line && await ReplyAsync(line.TrimStart('\xFF')) is { } reply)
                await channel.WriteAsync(Encoding.Latin1.GetBytes(reply + "\n"));
        }
    }

    private async Task<string?> ReplyAsync(string line)
    {
        var request = JsonNode.Parse(line)!;
        if (request["arguments"]?["id"] is { } id)
            return $"{{\"return\": 9}}\n{{\"ret\xFF{{\"return\": {id}}}"; // After what an earlier client left unread.
        var command = ((string)request["execute"]!)["guest-fsfreeze-".Length..];
        Commands.Enqueue(command);
        return await _answer(command);
    }
}
