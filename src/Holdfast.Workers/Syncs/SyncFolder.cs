using Holdfast.Protection.Reporting;
using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Locking;
using Holdfast.Sync.Model;
using Holdfast.Sync.Permissions;
using Holdfast.Sync.Remote;

namespace Holdfast.Workers.Syncs;

/// <summary>A local or remote folder named on the command line, and the connections to it.</summary>
internal sealed class SyncFolder(SyncLocation location, FolderSettings settings, SshOptions ssh, Action<string> warn)
    : IAsyncDisposable
{
    private ISyncEndpoint? _prepared;
    private LockGuardProcess? _guard;
    private EndpointDescription? _description;

    public string Name { get; init; } = NameOf(location);

    /// <summary>Gets what stands between the session and each connection.</summary>
    public Func<ISyncEndpoint, ISyncEndpoint> Wrap { get; init; } = endpoint => endpoint;

    public static string NameOf(SyncLocation location) => NameText.ForPeople(location.ToString());

    /// <summary>
    /// Makes the first connection before the session starts, so that ssh can prompt undisturbed and a mistyped folder
    /// fails at once.
    /// </summary>
    public async Task<EndpointDescription> PrepareAsync(FolderCheck check, CancellationToken cancellationToken)
    {
        if (location.Host is null && File.Exists(location.Path))
            throw FolderCheck.NotADirectory($"{Name} is not a directory.");

        if (location.Host is null && settings.Locking)
            _guard = await LockGuardProcess.StartAsync(settings.ForLockGuard(location.Path, warn), cancellationToken);
        var found = await DescribeAsync(cancellationToken);
        check.Verify(location, found);
        if (found.Revision < 1 && settings.NeedsRevision1)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "sync.remote-too-old",
                $"Holdfast on {location.Host} supports neither --one-file-system nor --keep-size.",
                "Upgrade it, or remove the option."
            );
        }

        return found;
    }

    /// <summary>Looks at the path, once. The connection is kept for the session.</summary>
    public async Task<EndpointDescription> DescribeAsync(CancellationToken cancellationToken) =>
        _description ??= await (_prepared ??= await OpenAsync(ssh, cancellationToken)).DescribeAsync(cancellationToken);

    /// <summary>Creates the folder as <c>mkdir</c> would, and leaves no state in it.</summary>
    public async Task CreateAsync(CancellationToken cancellationToken)
    {
        // The protocol creates a directory only as the root of a sync. That sync's empty index expires from the cache.
        await using var bare = new SyncFolder(location, new() { PrefersCache = true }, ssh, warn);
        await using var endpoint = await bare.ConnectAsync(null, cancellationToken);
        var metadata = new EntryMetadata
        {
            Mode = 0b111_111_111 & ~AccessOverride.ReadUmask(),
            Uid = AccessOverride.Unchanged,
            Gid = AccessOverride.Unchanged,
        };
        var request = new OpenRequest
        {
            SyncId = "mkdir",
            CreateRoot = true,
            RootMetadata = metadata,
        };
        await endpoint.OpenAsync(request, cancellationToken);
    }

    /// <summary>Returns a connection, which the caller disposes.</summary>
    public async Task<ISyncEndpoint> ConnectAsync(LockCoordinator? locks, CancellationToken cancellationToken)
    {
        var endpoint = Interlocked.Exchange(ref _prepared, null)
            ?? await OpenAsync(ssh with { OnLoginMessage = null }, cancellationToken);
        return locks?.Attach(Name, endpoint, _guard ?? (ILockPeer)endpoint) ?? Wrap(endpoint);
    }

    public async ValueTask DisposeAsync()
    {
        if (_prepared is not null)
            await _prepared.DisposeAsync();
        if (_guard is not null)
            await _guard.DisposeAsync();
    }

    private async Task<ISyncEndpoint> OpenAsync(SshOptions options, CancellationToken cancellationToken) =>
        location.Host is null
            ? new LocalEndpoint(settings.ForEndpoint(location.Path, warn))
            : await SshClient.ConnectAsync(location, settings, options with { OnWarning = warn }, cancellationToken);
}
