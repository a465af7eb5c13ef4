using System.Net.Sockets;
using System.Text.Json;
using Holdfast.Contracts.Http;

namespace Holdfast.Contracts.Recoveries;

/// <summary>
/// The client of the control sockets of the recoveries that run on this machine. A connection carries one JSON
/// command and one JSON reply, each ended by closing that direction.
/// </summary>
public sealed record RecoveryControl(string SocketDirectory)
{
    private const string SystemRunDirectory = "/run/holdfast";

    /// <summary>The system's sockets are beside its run directory, because a recovery can run without an agent.</summary>
    public static RecoveryControl In(string runDirectory) =>
        new(runDirectory == SystemRunDirectory ? "/run/holdfast-recoveries" : Path.Join(runDirectory, "recoveries"));

    public string SocketOf(string id) => Path.Join(SocketDirectory, $"{id}.sock");

    /// <summary>Asks every recovery for its status. The sockets of killed processes are skipped.</summary>
    public async Task<IReadOnlyList<RecoveryStatus>> ListAsync(CancellationToken cancellationToken)
    {
        var sockets = Directory.Exists(SocketDirectory) ? Directory.GetFiles(SocketDirectory, "*.sock") : [];
        var replies = await Task.WhenAll(
            sockets.Select(socket => TrySendAsync(socket, new RecoveryCommand.Status(), cancellationToken))
        );
        return [.. replies.Select(reply => reply?.Status).OfType<RecoveryStatus>().OrderBy(status => status.Created)];
    }

    /// <exception cref="HoldfastException"><c>recovery.not-running</c>, or the error that the recovery returned.</exception>
    public async Task<RecoveryReply> SendAsync(
        string id,
        RecoveryCommand command,
        CancellationToken cancellationToken
    ) =>
        await TrySendAsync(SocketOf(id), command, cancellationToken) switch
        {
            null => throw new HoldfastException(
                ErrorKind.Unavailable,
                "recovery.not-running",
                $"The recovery {id} is not running.",
                "List the recoveries: holdfast recovery list"
            ),
            { Problem: { } problem } => throw new HoldfastException(
                ApiProblems.KindOf(problem.Status),
                problem.Code,
                problem.Detail,
                problem.Hint
            ),
            var reply => reply,
        };

    private static async Task<RecoveryReply?> TrySendAsync(
        string path,
        RecoveryCommand command,
        CancellationToken cancellationToken
    )
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellationToken);
            await using var stream = new NetworkStream(socket);
            await JsonSerializer.SerializeAsync(
                stream,
                command,
                RecoveryJson.Default.RecoveryCommand,
                cancellationToken
            );
            socket.Shutdown(SocketShutdown.Send);
            return await JsonSerializer.DeserializeAsync(stream, RecoveryJson.Default.RecoveryReply, cancellationToken);
        }
        catch (Exception ended) when (ended is SocketException or IOException or JsonException)
        {
            return null;
        }
    }
}
