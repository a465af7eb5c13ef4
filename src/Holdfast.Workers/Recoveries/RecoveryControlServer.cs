using System.Net.Sockets;
using System.Text.Json;
using Holdfast.Contracts.Http;
using Holdfast.Contracts.Recoveries;

namespace Holdfast.Workers.Recoveries;

/// <summary>Serves <see cref="RecoveryControl"/>. Only the account that runs the recovery, and root, can connect.</summary>
internal sealed class RecoveryControlServer : IAsyncDisposable
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private readonly Socket _listener;
    private readonly Func<RecoveryCommand, CancellationToken, Task<RecoveryReply>> _reply;
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _accepting;

    private RecoveryControlServer(Socket listener, Func<RecoveryCommand, CancellationToken, Task<RecoveryReply>> reply)
    {
        (_listener, _reply) = (listener, reply);
        _accepting = AcceptAsync();
    }

    public static RecoveryControlServer Start(
        string path,
        Func<RecoveryCommand, CancellationToken, Task<RecoveryReply>> reply
    )
    {
        var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!, OwnerOnly);
            File.Delete(path); // Left by a killed process; a live one would hold the state directory's lock.
            listener.Bind(new UnixDomainSocketEndPoint(path));
            File.SetUnixFileMode(path, OwnerOnly);
            listener.Listen();
            return new(listener, reply);
        }
        catch (Exception error)
            when (error is IOException or UnauthorizedAccessException or SocketException or ArgumentException)
        {
            listener.Dispose();
            throw new HoldfastException(
                ErrorKind.Invalid,
                "recovery.socket-failed",
                $"The control socket {path} cannot be created: {error.Message.TrimEnd('.')}.",
                "Choose a writable directory with a short path for --run-dir.",
                error
            );
        }
    }

    public static HoldfastException NotSupported(string name) =>
        new(ErrorKind.Invalid, "recovery.not-supported", $"The recovery {name} does not support this operation.");

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _accepting;
        _listener.Dispose();
        _stopping.Dispose();
    }

    private async Task AcceptAsync()
    {
        List<Task> connections = [];
        try
        {
            while (true)
            {
                var connection = await _listener.AcceptAsync(_stopping.Token);
                connections.RemoveAll(task => task.IsCompleted);
                connections.Add(ServeAsync(connection));
            }
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(connections);
        }
    }

    private async Task ServeAsync(Socket connection)
    {
        await using var stream = new NetworkStream(connection, ownsSocket: true);
        try
        {
            var json = RecoveryJson.Default;
            if (await JsonSerializer.DeserializeAsync(stream, json.RecoveryCommand, _stopping.Token) is { } command)
                await JsonSerializer.SerializeAsync(stream, await ReplyAsync(command), json.RecoveryReply);
        }
        catch (Exception error)
            when (error is IOException or JsonException or NotSupportedException or OperationCanceledException)
        {
            // The client left or sent no valid command; only its connection ends.
        }
    }

    private async Task<RecoveryReply> ReplyAsync(RecoveryCommand command)
    {
        try
        {
            return await _reply(command, _stopping.Token);
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            var known = error as HoldfastException;
            known ??= new HoldfastException(ErrorKind.Unavailable, "recovery.command-failed", error.Message);
            return new() { Problem = ApiProblems.From(known) };
        }
    }
}
