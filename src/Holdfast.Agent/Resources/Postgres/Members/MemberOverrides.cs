using System.Collections.Immutable;
using Holdfast.Agent.Resources.Postgres.Server;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Replication;

namespace Holdfast.Agent.Resources.Postgres.Members;

/// <summary>The settings of delayed standbys and of failover slots (replication rule 16). Pure.</summary>
internal static class MemberOverrides
{
    private const string SlotHolders = "synchronized_standby_slots";

    /// <param name="sample">Null for a start.</param>
    public static Dictionary<string, string> ForStandby(MemberView view, ServerSample? sample)
    {
        Dictionary<string, string> settings = [];
        if (view.Settings.ApplyDelays.TryGetValue(view.Node, out var delay))
        {
            var isForced = view.Placement.Value is { IsFree: false } placement && placement.Owner == view.Node;
            settings[ServerSettings.ApplyDelay] = isForced ? "0" : $"{(long)delay.TotalMilliseconds}ms";
        }

        // Only the synchronization drops a copy whose original is gone.
        var hasCopies = sample?.Slots.Any(slot => slot.IsSynchronized) == true;
        var needsCopies =
            view.Replication.WhyNeverPromoted(view.Node) is null
            && view.Record is { } record
            && view.Cluster.ReportOf(view.Role, record.Primary.Node)?.Slots.Any(slot => slot.IsFailover) == true;
        if (hasCopies || needsCopies)
            settings["hot_standby_feedback"] = "on";
        if ((hasCopies || needsCopies) && sample is { HasLogicalWal: true })
            settings["sync_replication_slots"] = "on";
        return settings;
    }

    /// <summary>A logical client that is ahead of the next primary would skip that primary's first changes.</summary>
    /// <param name="synchronous">The standbys that commits wait for.</param>
    public static Dictionary<string, string> ForPrimary(
        MemberView view,
        ServerSample? sample,
        ImmutableArray<NodeName> synchronous
    )
    {
        if (sample?.Slots.Any(slot => slot.IsFailover) != true)
            return [];

        var holders =
            view.Replication.Mode == ReplicationMode.Synchronous
                ? synchronous.Where(node => node != view.Node)
                : sample
                    .Standbys.Where(link => link.IsStreaming && view.Replication.MayBeSynchronous(link.Node))
                    .Select(link => link.Node);
        var declared = view.Settings.Parameters.GetValueOrDefault(SlotHolders, "");
        var slots = holders.Order().Select(MemberNames.Slot).Append(declared).Where(slot => slot.Length > 0);
        return new() { [SlotHolders] = string.Join(',', slots) };
    }
}
