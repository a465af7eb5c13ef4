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

    private static readonly TimeSpan StatusLimit = TimeSpan.FromSeconds(3);

    /// <summary>The system's sockets are beside its run directory, because a recovery needs no agent.</summary>
    public static RecoveryControl In(string runDirectory) =>
        new(runDirectory == SystemRunDirectory ? "/run/holdfast-recoveries" : Path.Join(runDirectory, "recoveries"));

    public string SocketOf(string id) => Path.Join(SocketDirectory, $"{id}.sock");

    /// <summary>Asks every recovery for its status. One that hangs is reported; a killed one is skipped.</summary>
    public async Task<RecoverySurvey> SurveyAsync(TimeProvider time, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(StatusLimit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        var answers = await Task.WhenAll(Sockets().Select(AskAsync));
        return new(
            [.. answers.Select(answer => answer.Status).OfType<RecoveryStatus>().OrderBy(status => status.Created)],
            [.. answers.Select(answer => answer.Silent).OfType<string>()]
        );

        async Task<(RecoveryStatus? Status, string? Silent)> AskAsync(string socket)
        {
            try
            {
                return ((await TrySendAsync(socket, new RecoveryCommand.Status(), either.Token))?.Status, null);
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                return (null, Path.GetFileNameWithoutExtension(socket));
            }
        }
    }

    /// <exception cref="HoldfastException"><c>recovery.not-running</c>, or the recovery's error.</exception>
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
            { Problem: { } problem } => throw ApiProblems.ToException(problem),
            var reply => reply,
        };

    private string[] Sockets()
    {
        try
        {
            return Directory.GetFiles(SocketDirectory, "*.sock");
        }
        catch (Exception error) when (error is DirectoryNotFoundException or UnauthorizedAccessException)
        {
            return []; // None has run yet, or they belong to another account.
        }
    }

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

/// <param name="Unresponsive">The IDs of the recoveries that accepted a connection and did not reply.</param>
public sealed record RecoverySurvey(IReadOnlyList<RecoveryStatus> Running, IReadOnlyList<string> Unresponsive);
