using System.ComponentModel;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Nodes;
using Holdfast.Leash.Protocol;
using Holdfast.Linux.Accounts;

namespace Holdfast.Agent.Helpers;

/// <summary>The agent's side of a helper call. Each call has a Unix socket of its own (ADR 95).</summary>
/// <param name="directory">Where the socket is created. Only the agent may create files there.</param>
internal sealed class HelperClient(string directory)
{
    /// <summary>Gets the path of the directory for a helper that has another root.</summary>
    public string? DirectoryInHelper { get; init; }

    /// <summary>Gets the helper's account, if it is not the agent's.</summary>
    public Account? Account { get; init; }

    public IReadOnlyDictionary<string, VaultLogin>? Logins { get; init; }

    /// <inheritdoc cref="HelperRequest.Cache"/>
    public string? Cache { get; init; }

    public Action<HelperProgress>? OnProgress { get; init; }

    public Action<HelperWarning>? OnWarning { get; init; }

    /// <summary>Returns when the helper has exited.</summary>
    /// <param name="run">Runs <c>holdfast</c> with these arguments to its end. It owns limits and cancellation.</param>
    public async Task<HelperOutcome<TResult>> CallAsync<TRequest, TResult>(
        HelperCall<TRequest, TResult> call,
        TRequest request,
        Func<string[], Task<RunResult>> run
    )
        where TResult : class
    {
        // As short as "agent.sock", because a socket's path has at most 107 bytes.
        var name = $"h-{RandomNumberGenerator.GetHexString(8, lowercase: true)}";
        using var listener = Listen(Path.Join(directory, name));
        using var exited = new CancellationTokenSource();
        var exchange = ExchangeAsync();
        try
        {
            var process = await run([
                HelperHandler.Command,
                call.Name,
                Path.Join(DirectoryInHelper ?? directory, name),
            ]);
            await exited.CancelAsync();
            var (result, error) = await exchange;
            return new(process, result, error);
        }
        finally
        {
            await exited.CancelAsync();
            await Task.WhenAny(exchange); // No callback runs after the call.
        }

        async Task<(TResult?, HelperError?)> ExchangeAsync()
        {
            try
            {
                using var channel = new HelperChannel(await listener.AcceptAsync(exited.Token));
                listener.Dispose(); // This removes the file, so that nobody else gets the request.
                var body = JsonSerializer.SerializeToElement(request, call.RequestType);
                channel.Send(
                    HelperMessageKind.Request,
                    new(body, Logins ?? new Dictionary<string, VaultLogin>(), Cache),
                    HelperJson.Default.HelperRequest
                );

                // What has arrived is still read, but a process that outlives the command cannot hold the call open.
                await using var drain = exited.Token.Register(channel.StopReceiving);
                return await ReceiveAsync(channel, call.ResultType);
            }
            catch (OperationCanceledException)
            {
                return default;
            }
        }
    }

    private async Task<(TResult?, HelperError?)> ReceiveAsync<TResult>(
        HelperChannel channel,
        JsonTypeInfo<TResult> resultType
    )
        where TResult : class
    {
        while (await channel.ReceiveAsync(CancellationToken.None) is var (kind, json))
        {
            switch (kind)
            {
                case HelperMessageKind.Progress:
                    OnProgress?.Invoke(JsonSerializer.Deserialize(json, HelperJson.Default.HelperProgress)!);
                    break;
                case HelperMessageKind.Warning:
                    OnWarning?.Invoke(JsonSerializer.Deserialize(json, HelperJson.Default.HelperWarning)!);
                    break;
                case HelperMessageKind.Result:
                    return (JsonSerializer.Deserialize(json, resultType), null);
                case HelperMessageKind.Error:
                    return (null, JsonSerializer.Deserialize(json, HelperJson.Default.HelperError));
            }
        }

        return default;
    }

    private Socket Listen(string path)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            // The request holds passwords, so access is restricted before anybody can connect.
            socket.Bind(new UnixDomainSocketEndPoint(path));
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
            Account?.Give(path);
            socket.Listen(1);
            return socket;
        }
        catch (Exception error) when (error is Win32Exception or IOException or ArgumentException)
        {
            socket.Dispose();
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "helper.socket-failed",
                $"The socket {path} cannot be created: {error.Message}",
                "Check that its directory exists and has free space.",
                error
            );
        }
    }
}
