using System.Text.Json;
using System.Text.Json.Nodes;

namespace Holdfast.Linux.Qemu;

/// <summary>A client of the QEMU Machine Protocol: one JSON object per line, with replies matched by ID.</summary>
public sealed class QmpClient
{
    private readonly TextWriter _output;
    private readonly Lock _lock = new();
    private readonly Dictionary<long, TaskCompletionSource<JsonObject?>> _pending = [];
    private Task _sending = Task.CompletedTask;
    private long _lastId;
    private bool _hasEnded;

    public QmpClient(TextReader input, TextWriter output, Action<string, JsonNode?> onEvent)
    {
        _output = output;
        Ended = ReceiveAsync(input, onEvent);
    }

    /// <summary>Gets a task that completes when QEMU has closed its output and every event was delivered.</summary>
    public Task Ended { get; }

    /// <summary>Returns the reply, which has <c>return</c> or <c>error</c>; null if the connection has ended.</summary>
    /// <param name="outOfBand">Whether it overtakes a command that blocks. The capability <c>oob</c> must be enabled.</param>
    public Task<JsonObject?> SendAsync(string command, JsonObject? arguments, bool outOfBand = false)
    {
        var reply = new TaskCompletionSource<JsonObject?>(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_lock)
        {
            if (_hasEnded)
                return Task.FromResult<JsonObject?>(null);
            var request = new JsonObject
            {
                [outOfBand ? "exec-oob" : "execute"] = command,
                ["arguments"] = arguments?.DeepClone() ?? new JsonObject(),
                ["id"] = ++_lastId,
            };
            _pending.Add(_lastId, reply);
            _sending = WriteAfterAsync(_sending, request.ToJsonString());
        }

        return reply.Task;
    }

    private async Task WriteAfterAsync(Task previous, string line)
    {
        await previous;
        try
        {
            await _output.WriteLineAsync(line);
            await _output.FlushAsync();
        }
        catch (Exception error) when (error is IOException or ObjectDisposedException)
        {
            // QEMU has exited. The end of its output completes the request.
        }
    }

    private async Task ReceiveAsync(TextReader input, Action<string, JsonNode?> onEvent)
    {
        try
        {
            while (await input.ReadLineAsync() is { } line)
            {
                var message = Parse(line);
                if ((string?)message?["event"] is { } name)
                    onEvent(name, message["data"]);
                else if ((long?)message?["id"] is { } id)
                    Complete(id, message);
            }
        }
        catch (Exception error) when (error is IOException or ObjectDisposedException)
        {
            // A socket was reset or closed.
        }
        finally
        {
            lock (_lock)
            {
                _hasEnded = true;
                foreach (var reply in _pending.Values)
                    reply.SetResult(null);
            }
        }
    }

    private void Complete(long id, JsonObject message)
    {
        lock (_lock)
        {
            if (_pending.Remove(id, out var reply))
                reply.SetResult(message);
        }
    }

    private static JsonObject? Parse(string line)
    {
        try
        {
            return JsonNode.Parse(line) as JsonObject;
        }
        catch (JsonException)
        {
            return null; // QEMU prints a few notices, such as the VNC port, to the same stream.
        }
    }
}
