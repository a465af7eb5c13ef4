using Holdfast.Contracts.Helpers.Syncs;

namespace Holdfast.Workers.Jobs;

/// <summary>A sync worker's link to its agent, and the latest configuration that came over it.</summary>
internal sealed class AgentConnection(string? socket, TimeProvider time)
{
    public SyncAgentLink Link { get; } =
        new(
            socket
                ?? throw new HoldfastException(
                    ErrorKind.Invalid,
                    "worker.no-assignment",
                    $"{SyncAgentLink.SocketVariable} is not set.",
                    "Only the agent starts workers. Use 'holdfast sync run'."
                ),
            time
        );

    public Latest<SessionConfig> Session { get; } = new();

    public Latest<EndpointConfig> Endpoint { get; } = new();

    public static HoldfastException Unsupported(SyncRequest request) =>
        new(
            ErrorKind.Invalid,
            "sync.request-unsupported",
            $"This sync worker does not support the request {request.Operation}.",
            "Check that all nodes run the same version."
        );

    /// <summary>Keeps the link up until the work ends, so that the agent still gets the work's last report.</summary>
    public async Task RunAsync(
        Func<CancellationToken, Task> work,
        Func<SyncRequest, CancellationToken, Task<SyncReply>> handle,
        CancellationToken stop
    )
    {
        await TaskRace.RunAsync(
            [_ => work(stop), over => Link.RunAsync(Configure, handle, over)],
            CancellationToken.None
        );
    }

    private void Configure(SyncMessage message)
    {
        if (message.SessionConfig is { } session)
            Session.Set(session);
        if (message.EndpointConfig is { } endpoint)
            Endpoint.Set(endpoint);
    }
}
