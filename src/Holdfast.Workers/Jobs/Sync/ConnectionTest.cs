using Holdfast.Cluster.Syncs;
using Holdfast.Contracts.Helpers.Syncs;
using Holdfast.Contracts.Syncs;
using Holdfast.Sync.Locking;
using Holdfast.Sync.Model;
using Holdfast.Sync.Sessions;

namespace Holdfast.Workers.Jobs;

/// <summary>Checks the reachability, identity, permissions and locking of a sync's endpoints.</summary>
internal static class ConnectionTest
{
    public static async Task<SyncTestResult> RunAsync(
        SessionConfig config,
        Func<string, CancellationToken, Task<ISyncEndpoint>> connect,
        CancellationToken cancellationToken
    )
    {
        var probes = await Task.WhenAll(config.Peers.Select(peer => ProbeAsync(peer, connect, cancellationToken)));
        List<SyncEndpointTest> tests =
        [
            .. probes.Select(
                (probe, index) =>
                    new SyncEndpointTest(
                        probe.Peer.Name,
                        probe.Peer.Node,
                        probe.Found is not { } found
                            ? [new("reachability", false, probe.Error!)]
                            :
                            [
                                new("reachability", true, "Connected with mutual TLS 1.3."),
                                CheckIdentity(probe, found, probes),
                                CheckPermissions(found, isWritten: index > 0 || config.Spec.Mode == SyncMode.MultiWay),
                                .. config.Spec.Locking ? [CheckLocking(found)] : Array.Empty<SyncCheck>(),
                            ]
                    )
            ),
        ];
        return new(tests.All(test => test.Checks.All(check => check.Passed)), tests);
    }

    private static async Task<Probe> ProbeAsync(
        SessionPeer peer,
        Func<string, CancellationToken, Task<ISyncEndpoint>> connect,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await using var endpoint = await connect(peer.Name, cancellationToken);
            return new(peer, await endpoint.DescribeAsync(cancellationToken), null);
        }
        catch (HoldfastException error)
        {
            return new(peer, null, $"{error.Message} {error.Hint}".TrimEnd());
        }
    }

    private static SyncCheck CheckIdentity(Probe probe, EndpointDescription found, Probe[] all)
    {
        try
        {
            foreach (var other in all.Where(other => other.Peer != probe.Peer && other.Found is not null))
                RootOverlap.Check([probe.Peer.Name, other.Peer.Name], [found, other.Found!]);
        }
        catch (HoldfastException overlap)
        {
            return new("identity", false, $"{overlap.Message} {overlap.Hint}");
        }

        return new(
            "identity",
            true,
            $"{found.Root} on host {found.HostName}, in the {found.FileSystem} file system at {found.MountPoint}."
        );
    }

    private static SyncCheck CheckPermissions(EndpointDescription found, bool isWritten)
    {
        const string Fix = "Change its permissions, or set the endpoint's user.";
        var (passed, message) = found switch
        {
            { Exists: false } => (false, $"{found.Root} does not exist. Create it, or mount its file system."),
            { CanRead: false } => (false, $"{found.Account} cannot read {found.Root}. {Fix}"),
            _ when !isWritten => (true, $"{found.Account} can read."),
            { CanWrite: false } => (false, $"{found.Account} cannot write to {found.Root}. {Fix}"),
            { CanSetOwner: false } => (true, $"{found.Account} can read and write, and will own all synced files."),
            _ => (true, $"{found.Account} can read, write and set owners."),
        };
        return new("permissions", passed, message);
    }

    private static SyncCheck CheckLocking(EndpointDescription found) =>
        found.LockProblem is { } cause && LockErrors.Unavailable(found.Root, cause) is var error
            ? new("locking", false, $"{error.Message} {error.Hint}")
            : new("locking", true, "The account, the kernel and the file system support locking.");

    private sealed record Probe(SessionPeer Peer, EndpointDescription? Found, string? Error);
}
