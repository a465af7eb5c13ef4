using Holdfast.Protection.Reporting;
using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Locking;
using Holdfast.Sync.Model;
using Holdfast.Sync.Remote;

namespace Holdfast.Cli.Syncs;

/// <summary>A local or remote folder named on the command line, and the connections to it.</summary>
internal sealed class SyncFolder(SyncLocation location, FolderSettings settings, SshOptions ssh, Action<string> warn)
    : IAsyncDisposable
{
    private ISyncEndpoint? _prepared;
    private LockGuardProcess? _guard;

    public string Name { get; } = NameOf(location);

    public static string NameOf(SyncLocation location) => NameText.ForPeople(location.ToString());

    /// <summary>
    /// Makes the first connection before the session starts, so that ssh can prompt undisturbed and a mistyped folder
    /// fails at once.
    /// </summary>
    public async Task PrepareAsync(FolderCheck check, CancellationToken cancellationToken)
    {
        if (location.Host is null && File.Exists(location.Path))
            throw FolderCheck.NotADirectory($"{Name} is not a directory.");

        if (location.Host is null && settings.Locking)
            _guard = await LockGuardProcess.StartAsync(settings.ForLockGuard(location.Path, warn), cancellationToken);
        _prepared = await OpenAsync(ssh, cancellationToken);
        check.Verify(location, await _prepared.DescribeAsync(cancellationToken));
    }

    /// <summary>Returns a connection, which the caller disposes.</summary>
    public async Task<ISyncEndpoint> ConnectAsync(LockCoordinator? locks, CancellationToken cancellationToken)
    {
        var endpoint = Interlocked.Exchange(ref _prepared, null)
            ?? await OpenAsync(ssh with { OnLoginMessage = null }, cancellationToken);
        return locks?.Attach(Name, endpoint, _guard ?? (ILockPeer)endpoint) ?? endpoint;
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
