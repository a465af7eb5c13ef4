using Holdfast.Linux.Processes;
using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Locking;
using Holdfast.Sync.Model;
using Holdfast.Vault.Trees;

namespace Holdfast.Sync.Remote;

/// <summary>Serves the folder that the client selects: the far end of <see cref="SshClient"/>.</summary>
public sealed class FolderServer
{
    /// <summary>Gets the directory to which clients are confined, with its symlinks resolved; null for none.</summary>
    public string? Root { get; init; }

    /// <summary>Gets whether the folder may only be the source of a one-way sync.</summary>
    public bool ReadOnly { get; init; }

    /// <summary>Gets the directory that <c>~</c> stands for.</summary>
    public string? Home { get; init; }

    public Action<string>? OnWarning { get; init; }

    public ConnectionOptions Connection { get; init; } = new();

    /// <summary>Opens standard input and output as a connection; null if they are not pipes or sockets.</summary>
    public static Stream? OpenStandardStreams()
    {
        try
        {
            return Pipes.OpenStandard();
        }
        catch (IOException)
        {
            return null;
        }
    }

    /// <summary>Serves until the stream ends or times out, and disposes it.</summary>
    public async Task ServeAsync(Stream stream, CancellationToken cancellationToken)
    {
        var service = new EndpointService(Connection) { ReadOnly = ReadOnly, OpenRoot = OpenAsync };
        try
        {
            await SyncServer.ServeAsync(service, stream, Connection, cancellationToken);
        }
        finally
        {
            if (service.Served?.Locks is IAsyncDisposable guard)
                await guard.DisposeAsync();
            if (service.Served is { } served)
                await served.Endpoint.DisposeAsync();
        }
    }

    private async Task<ServedRoot> OpenAsync(Wire.Root request, CancellationToken cancellationToken)
    {
        var settings = FolderSettings.Decode(request);
        var path = Resolve(WireDecoder.Text(request.Path, SyncPath.MaxLength));

        // The guard opens its root by name, so it could be led out of the confinement.
        if (settings.Locking && Root is not null && path != Root)
            throw LockErrors.Unavailable(ByteText.ToPrintable(path), "a confined key can lock only its whole --root");

        // A client can sync a symlink into the root, and then select it as its folder.
        var endpoint = new LocalEndpoint(
            settings.ForEndpoint(path, OnWarning) with
            {
                NoSymlinksInRoot = Root is not null,
            }
        );
        try
        {
            return new(
                endpoint,
                settings.Locking
                    ? await LockGuardProcess.StartAsync(settings.ForLockGuard(path, OnWarning), cancellationToken)
                    : null
            );
        }
        catch
        {
            await endpoint.DisposeAsync();
            throw;
        }
    }

    private string Resolve(string path)
    {
        if (Root is null)
            return Home is not null && path is ("~" or ['~', '/', ..]) ? Home + path[1..] : path;

        // As with rrsync, an absolute path starts at the root.
        var relative = string.Join('/', path.Split('/').Where(name => name is not ("" or ".")));
        return SyncPath.TryCreate(ByteText.Encode(relative), out _)
            ? Path.Join(Root, relative)
            : throw new HoldfastException(
                ErrorKind.Forbidden,
                "sync.outside-root",
                $"The server does not allow the path '{ByteText.ToPrintable(path)}'.",
                "Use a path relative to the server's --root, without '..' or '.holdfast'."
            );
    }
}
