using System.Net.WebSockets;
using System.Threading.Channels;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.Vms;
using Holdfast.Linux.Processes;

namespace Holdfast.Cli.VirtualMachines;

/// <summary>Connects standard input and output to a guest's serial port, through its migrations and restarts.</summary>
internal sealed class SerialSession(NodeApiClient agent, string role, Surroundings surroundings)
{
    private const byte Escape = 0x1D; // Ctrl+]
    private const int ChunkBytes = 4096;
    private const int MostRefusals = 20;

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan RefusalPause = TimeSpan.FromSeconds(2);

    private readonly Channel<byte[]> _input = Channel.CreateBounded<byte[]>(ChunkBytes);
    private readonly TaskCompletionSource _escaped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly bool _isTerminal = surroundings.CanAskSecret;

    /// <summary>Returns at the escape key. After the end of the input, the guest's output is still shown.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var socket = await agent.OpenWebSocketAsync(VmApi.Serial.At(role), cancellationToken);
        using var terminal = _isTerminal ? new RawTerminal() : null;
        Tell($"Connected to {role}. Ctrl+] disconnects.");
        new Thread(ReadInput) { IsBackground = true }.Start();

        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var following = FollowAsync(socket, ended.Token);
        if (await Task.WhenAny(following, _escaped.Task) == following)
            await following;
        await ended.CancelAsync();
        await Task.WhenAny(following);
        Tell("Disconnected.");
    }

    private async Task FollowAsync(WebSocket socket, CancellationToken token)
    {
        await using var output = surroundings.OpenOutput();
        while (true)
        {
            using (socket)
                await RelayAsync(socket, output, token);
            token.ThrowIfCancellationRequested();
            Tell($"The connection has ended. Waiting for the guest of {role}.");
            socket = await ReconnectAsync(token);
        }
    }

    private async Task RelayAsync(WebSocket socket, Stream output, CancellationToken token)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(token);
        var sending = SendAsync();
        try
        {
            var buffer = new byte[ChunkBytes];
            while (await socket.ReceiveAsync(buffer, token) is { MessageType: not WebSocketMessageType.Close } message)
                await output.WriteAsync(buffer.AsMemory(0, message.Count), token);
        }
        catch (WebSocketException)
        {
            // An agent on the way has ended.
        }
        finally
        {
            await ended.CancelAsync();
            await Task.WhenAny(sending);
        }

        async Task SendAsync()
        {
            await foreach (var chunk in _input.Reader.ReadAllAsync(ended.Token))
                await socket.SendAsync(chunk, WebSocketMessageType.Binary, endOfMessage: true, ended.Token);
        }
    }

    // The status is asked first, because each attempt to connect is an audit record.
    private async Task<WebSocket> ReconnectAsync(CancellationToken token)
    {
        var refusals = 0;
        while (true)
        {
            try
            {
                if (await agent.CallAsync(VmApi.Get.At(role), token) is { State: not VmStatus.Migrating } vm)
                {
                    var socket = await agent.OpenWebSocketAsync(VmApi.Serial.At(role), token);

                    // What was typed meanwhile was not meant for a guest that may now be in its boot loader.
                    while (_isTerminal && _input.Reader.TryRead(out _)) { }
                    Tell($"Connected to {role} on {vm.Node}.");
                    return socket;
                }
            }
            catch (HoldfastException error) when (error.Kind == ErrorKind.Unavailable || error.Code == "vm.not-running")
            {
                // The guest is between two nodes, or stopped.
            }
            catch (HoldfastException error) when (error.Code == "vm.console-busy" && refusals++ < MostRefusals)
            {
                // The guest's node has yet to notice that this client's last connection is gone.
                await Task.Delay(RefusalPause, surroundings.Time, token);
            }

            await Task.Delay(RetryPause, surroundings.Time, token);
        }
    }

    // On its own thread, because a read of standard input cannot be cancelled.
    private void ReadInput()
    {
        try
        {
            using var input = _isTerminal ? RawTerminal.OpenInput() : surroundings.OpenInput();
            var buffer = new byte[ChunkBytes];
            while (input.Read(buffer) is > 0 and var count && !buffer.AsSpan(0, count).Contains(Escape))
                _input.Writer.WriteAsync(buffer[..count]).AsTask().Wait();
            if (_isTerminal || buffer.Contains(Escape))
                _escaped.SetResult();
        }
        catch (IOException)
        {
            _escaped.SetResult(); // The terminal has gone.
        }
    }

    // A raw terminal needs the carriage returns that its usual writer would escape.
    private void Tell(string message)
    {
        var writer = surroundings.Error is TerminalWriter terminal ? terminal.Raw : surroundings.Error;
        writer.Write(_isTerminal ? $"\r\n[{message}]\r\n" : $"[{message}]\n");
    }
}
