using System.Globalization;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using Holdfast.Lab.Linux;

namespace Holdfast.Lab.Guests;

/// <summary>A guest's serial port, and the shell on it.</summary>
public sealed class SerialShell : IDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromHours(1);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    private readonly Socket _socket;
    private readonly StringBuilder _received = new();
    private readonly Task _reading;
    private int _commands;

    private SerialShell(Socket socket)
    {
        _socket = socket;
        _reading = ReadAsync();
    }

    /// <summary>Gets all that the guest has printed, without carriage returns.</summary>
    public string Text
    {
        get
        {
            lock (_received)
                return _received.ToString();
        }
    }

    /// <summary>Waits until the guest has printed a text.</summary>
    public Task ExpectAsync(string text) =>
        UntilAsync(() => Text.Contains(text, StringComparison.Ordinal), $"the text '{text}'");

    /// <summary>Types a line.</summary>
    public async Task TypeAsync(string line) => await _socket.SendAsync(Encoding.UTF8.GetBytes(line + "\n"));

    /// <summary>Runs a script with <c>bash -e</c>. It must succeed.</summary>
    public async Task<string> RunAsync(string script)
    {
        var result = await TryRunAsync(script);
        return result.ExitCode == 0
            ? result.Output
            : throw new InvalidOperationException($"{script}\nfailed with {result.ExitCode}:\n{result.Output}");
    }

    /// <summary>Runs a script with <c>bash -e</c>, without a terminal.</summary>
    public async Task<CommandResult> TryRunAsync(string script)
    {
        // An echo of the command line contains neither marker. Lines are short, because a terminal limits their length.
        var id = ++_commands;
        var quoted = Convert
            .ToHexString(Encoding.UTF8.GetBytes(script))
            .Chunk(2)
            .Select(pair => $"\\x{pair[0]}{pair[1]}");
        await TypeAsync(": >/run/script");
        foreach (var part in quoted.Chunk(200))
            await TypeAsync($"/bin/bash -c 'printf \"$0\"' '{string.Concat(part)}' >>/run/script");
        await TypeAsync($"echo BEGIN''-{id}; (bash -e /run/script; echo \"END\"\"-{id}-$?.\") </dev/null 2>&1 | cat");
        var pattern = new Regex($@"BEGIN-{id}\n(.*)END-{id}-(\d+)\.", RegexOptions.Singleline);
        await UntilAsync(() => pattern.IsMatch(Text), $"the end of {script}");
        var match = pattern.Match(Text);
        return new(int.Parse(match.Groups[2].Value, CultureInfo.InvariantCulture), match.Groups[1].Value);
    }

    /// <inheritdoc/>
    public void Dispose() => _socket.Dispose();

    internal static async Task<SerialShell> ConnectAsync(string path)
    {
        // The file exists before qemu listens on it.
        Socket? socket = null;
        await Waiting.UntilAsync(
            () => (socket = TryConnect(path)) is not null,
            TimeSpan.FromMinutes(1),
            $"qemu listens on {path}"
        );
        return new(socket!);
    }

    private static Socket? TryConnect(string path)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            socket.Connect(new UnixDomainSocketEndPoint(path));
            return socket;
        }
        catch (SocketException)
        {
            socket.Dispose();
            return null;
        }
    }

    /// <summary>Waits for the shell. What is typed before it starts is lost.</summary>
    internal Task AwaitShellAsync() =>
        Waiting.UntilAsync(
            async () =>
            {
                // No quotes: the start of a line may be lost, and an open quote would swallow every later line.
                await TypeAsync(@"echo SHELL\-READY");
                return Text.Contains("SHELL-READY", StringComparison.Ordinal);
            },
            Limit,
            "the guest's shell",
            TimeSpan.FromSeconds(1)
        );

    private Task UntilAsync(Func<bool> condition, string what) =>
        Waiting.UntilAsync(
            () =>
                Task.FromResult(
                    _reading.IsCompleted is var hasEnded && condition()
                        || (
                            hasEnded
                                ? throw new InvalidOperationException($"The guest ended before {what}:\n{Text}")
                                : false
                        )
                ),
            Limit,
            what,
            Interval
        );

    private async Task ReadAsync()
    {
        var buffer = new byte[4096];
        while (await _socket.ReceiveAsync(buffer) is > 0 and var count)
        {
            lock (_received)
                _received.Append(
                    Encoding.Latin1.GetString(buffer, 0, count).Replace("\r", "", StringComparison.Ordinal)
                );
        }
    }
}
