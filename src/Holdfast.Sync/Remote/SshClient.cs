namespace Holdfast.Sync.Remote;

/// <summary>Reaches a folder on another machine through the system's ssh.</summary>
public static class SshClient
{
    /// <summary>Starts ssh. Disposing the endpoint ends it.</summary>
    /// <exception cref="HoldfastException">ssh failed, or the other machine cannot serve the folder.</exception>
    public static async Task<RemoteEndpoint> ConnectAsync(
        SyncLocation location,
        FolderSettings settings,
        SshOptions options,
        CancellationToken cancellationToken
    )
    {
        var ssh = new SshProcess(location, options);
        RemoteEndpoint? endpoint = null;
        try
        {
            var connection = options.Connection with { PeerName = location.Host! };
            endpoint = new(await ClientConnection.OpenAsync(ssh.Stream, connection, ssh, cancellationToken));
            ssh.MarkConnected();
            await endpoint.SelectRootAsync(settings.Encode(location.Path), cancellationToken);
            return endpoint;
        }
        catch
        {
            if (endpoint is not null)
                await endpoint.DisposeAsync();
            await ssh.StopAsync(wait: false);
            throw;
        }
    }
}
