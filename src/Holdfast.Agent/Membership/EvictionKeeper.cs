using Holdfast.Agent.Etcd;
using Holdfast.Agent.Events;
using Holdfast.Agent.Local;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Cluster;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Contracts.Nodes;
using Holdfast.Store;
using Holdfast.Store.Etcd;
using Holdfast.Store.Etcd.Grpc;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Membership;

/// <summary>
/// Keeps evicted nodes out of this voter's etcd: once their members are out, their certificates are refused. In this order,
/// because a member that was cut off first would still count for the quorum that has to agree to its leaving.
/// </summary>
internal sealed class EvictionKeeper(LocalNode local, LocalMember etcdMember, EventJournal journal, TimeProvider time)
{
    private static readonly TimeSpan CutLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(500);

    /// <summary>Follows the records of the nodes until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var done = -1L;
        while (!cancellationToken.IsCancellationRequested)
        {
            var state = local.Feed.Current;
            // Whatever revokes a certificate writes its node's record too.
            var revision = state?.View.Nodes.Values.Select(node => node.Revision).DefaultIfEmpty().Max() ?? done;
            if (revision == done || !Follows(state) || local is not { Keys: { } keys, EtcdOptions: { } options })
            {
                await local.Feed.WaitForNewsAsync(state, cancellationToken);
                continue;
            }

            try
            {
                var votes = etcdMember.Supervisor is not null;
                if (!votes || await AreOutAsync(options, cancellationToken))
                {
                    var revoked = await local.Registry.FindAsync(
                        RegistryKeys.Revoked, RegistryJson.Default.RevocationRecord, cancellationToken);
                    if (revoked is { Value.List: var list } && keys.InstallRevocations(list) && votes)
                        await CutAsync(cancellationToken);
                    done = revision;
                    continue;
                }
            }
            catch (HoldfastException)
            {
                // The store cannot be asked now.
            }

            await time.PauseAsync(RetryPause, cancellationToken);
        }
    }

    /// <summary>A member that does not vote keeps the list for a recovery from an older backup.</summary>
    private bool Follows(FeedState? state) =>
        etcdMember.Supervisor is not null
        || (etcdMember.Launcher is not null
            && state?.View.Nodes.GetValueOrDefault(local.Name).Value is { Intent: not NodeIntent.Evicted });

    /// <summary>
    /// etcd looks at the list at every handshake and never again: a connection that was open would go on for good. So all that other machines have open to this member's
    /// clients' port are ended in the kernel, by address and port because nobody else knows whose they are; who is still good is back within milliseconds.
    /// </summary>
    private async Task CutAsync(CancellationToken cancellationToken)
    {
        var cut = await Tool.RunAsync("ss", ["--kill", "--tcp", "--numeric", "--no-header", "state", "connected", $"( sport = :{EtcdAddress.ClientPort} and not dst 127.0.0.0/8 and not dst {DoorAddress.HostOf(local.Identity.Address)} )"], CutLimit, time, cancellationToken);
        if (cut is not { ExitCode: 0 })
            journal.Add("etcd.connections-left", $"Could not close existing cluster store connections on node {local.Name} after a certificate was revoked (ss --kill{(cut is null ? " is not installed or timed out" : $" exited with {cut.ExitCode}")}). The revoked node may still be connected: restart this node's agent and leash.");
    }

    private async Task<bool> AreOutAsync(EtcdOptions options, CancellationToken cancellationToken)
    {
        if (local.Feed.Current?.View.Nodes.Values.All(node => node.Value.Intent != NodeIntent.Evicted) == true) return true;
        using var etcd = new EtcdCluster(options);
        var members = await etcd.MembersAsync(cancellationToken);
        await local.Feed.RefreshAsync(cancellationToken); // After the members: one that joins again has its record before its member.
        if (local.Feed.Current is not { } state) return false;
        var gone = PeerUrls(state.View, node => node.Intent == NodeIntent.Evicted).Except(PeerUrls(state.View, node => node.Intent != NodeIntent.Evicted)).ToList();
        return !members.Any(member => member.PeerAddresses.Any(gone.Contains));
    }

    private static IEnumerable<Uri> PeerUrls(ClusterView view, Func<NodeRecord, bool> which) =>
        view.Nodes.Values.Select(node => node.Value).Where(which).Select(node => new Uri(EtcdAddress.PeerUrl(node.Address)));
}
