using System.Globalization;
using System.Text.RegularExpressions;
using Holdfast.Agent.Events;
using Holdfast.Agent.Local;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Contracts.Nodes;
using Holdfast.Store.Etcd;

namespace Holdfast.Agent.Etcd;

/// <summary>
/// Closes silent Raft streams while the local member has no leader, so that etcd reconnects. A firewall that starts or
/// loses its state drops these one-way streams, and since 3.5, etcd needs most of a minute to notice (ADR 153).
/// </summary>
internal sealed partial class SilentStreamCloser(LocalNode local, EventJournal journal, TimeProvider time)
{
    // A working stream carries a heartbeat every 1.7 s.
    private const int SilenceMilliseconds = 4000;
    private static readonly Version FirstAffected = new(3, 5);
    private static readonly TimeSpan ToolLimit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan LeaderlessInterval = TimeSpan.FromSeconds(1);

    private bool _isReported;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var etcd = new EtcdCluster(local.OwnMemberOptions!);
        var mayBeStalled = false;
        while (true)
        {
            await Task.Delay(mayBeStalled ? LeaderlessInterval : Interval, time, cancellationToken);
            mayBeStalled = await MayBeStalledAsync(etcd, cancellationToken);
            if (mayBeStalled)
                await CloseAsync(cancellationToken);
            else
                _isReported = false;
        }
    }

    /// <summary>Returns an <c>ss</c> filter for each silent connection to a voter's peer port.</summary>
    internal static List<string> FindSilent(string listing, IEnumerable<string> voters) =>
        [
            .. from match in Connection().Matches(listing)
            let peer = match.Groups["peer"].Value
            where voters.Any(voter => DoorAddress.At(voter, EtcdAddress.PeerPort) == peer)
            where long.Parse(match.Groups["silence"].Value, CultureInfo.InvariantCulture) >= SilenceMilliseconds
            select $"( sport = :{match.Groups["port"].Value} and dst {peer} )",
        ];

    private async Task<bool> MayBeStalledAsync(EtcdCluster etcd, CancellationToken cancellationToken)
    {
        try
        {
            var status = await etcd.StatusAsync(local.OwnMemberOptions!.Endpoints[0], cancellationToken);
            return status.LeaderId == 0 && EtcdVersions.Parse(status.Version) >= FirstAffected;
        }
        catch (HoldfastException)
        {
            return false;
        }
    }

    private async Task CloseAsync(CancellationToken cancellationToken)
    {
        var listing = await RunSsAsync("--info", $"dport = :{EtcdAddress.PeerPort}", cancellationToken);
        if (FindSilent(listing, local.Identity.Voters) is not [_, ..] silent)
            return;

        // ss prints the sockets that it has closed, and exits with 0 even if the kernel cannot close any.
        var closed = await RunSsAsync("--kill", string.Join(" or ", silent), cancellationToken);
        if (_isReported)
            return;
        _isReported = true;
        var outcome =
            closed.Length > 0
                ? "They were closed, so that it reconnects."
                : "'ss --kill' could not close them, so it may take a minute to reconnect.";
        journal.Add(
            "etcd.streams-silent",
            $"The local etcd member has no leader, and connections to its peers are silent. {outcome}"
        );
    }

    private async Task<string> RunSsAsync(string action, string filter, CancellationToken cancellationToken)
    {
        string[] arguments = [action, "--tcp", "--numeric", "--no-header", "--oneline", "state", "established", filter];
        return (await Tool.RunAsync("ss", arguments, ToolLimit, time, cancellationToken))?.Output ?? "";
    }

    [GeneratedRegex(@"^\d+ +\d+ +\S+:(?<port>\d+) +(?<peer>\S+).* lastrcv:(?<silence>\d+)", RegexOptions.Multiline)]
    private static partial Regex Connection();
}
