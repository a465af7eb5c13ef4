using Holdfast.Cluster.Syncs;
using Holdfast.Contracts.Helpers.Syncs;
using Holdfast.Contracts.Syncs;
using Holdfast.Sync.Locking;
using Holdfast.Sync.Model;
using Holdfast.Sync.Sessions;

namespace Holdfast.Workers.Jobs;

/// <summary>Checks the reachability, identity, permissions, state and locking of a sync's endpoints.</summary>
internal static class ConnectionTest
{
    public static async Task<SyncTestResult> RunAsync(
        SessionConfig config,
        Func<string, CancellationToken, Task<ISyncEndpoint>> connect,
        CancellationToken cancellationToken
    )
    {
        var probes = await Task.WhenAll(config.Peers.Select(peer => ProbeAsync(peer, connect, cancellationToken)));
        return SyncTestResult.Of([
            .. from probe in probes
            select new SyncEndpointTest(probe.Peer.Name, probe.Peer.Node, [.. Check(config.Spec, probe, probes)]),
        ]);
    }

    /// <summary>Whether the sync changes an endpoint's files.</summary>
    public static bool IsWritten(SyncSpec spec, string endpoint) =>
        spec.Mode == SyncMode.MultiWay || spec.Endpoints[0].Name != endpoint;

    private static IEnumerable<SyncCheck> Check(SyncSpec spec, Probe probe, Probe[] all)
    {
        if (probe.Found is not { } found)
        {
            yield return new("reachability", false, probe.Error!);
            yield break;
        }

        yield return new("reachability", true, "Connected with mutual TLS 1.3.");
        yield return CheckIdentity(probe, found, all);
        var permissions = CheckPermissions(found, IsWritten(spec, probe.Peer.Name));
        yield return permissions;
        if (permissions.Passed && found.StateProblem is { } problem)
            yield return new(SyncCheck.State, false, problem);
        if (spec.Locking)
            yield return CheckLocking(found);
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
