using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Databases;

namespace Holdfast.Agent.Status;

/// <summary>What an administrator should know about a replicated database, although its clients are served.</summary>
internal static class DatabaseWarnings
{
    public static IEnumerable<string> Of(ClusterView view, RoleSpec role, IEnumerable<DatabaseMember> members) =>
        [
            .. view.LossesOfPromotion(role.Name),
            .. view.PasswordChanges.ContainsKey(role.Name)
                ? ["It has passwords that a revoked node knows, until a primary runs and replaces them."]
                : (string[])[],
            .. members.SelectMany(member => Of(view, role, member)),
            .. view.ReplicationOf(role.Name)?.Upgrade is { Error: { } error, IsDryRun: false } failed
                ? [$"The last upgrade to PostgreSQL {failed.To} was not made. {error}"]
                : (string[])[],
            .. view.RewindOf(role.Name) is { Phase: not RewindPhase.Done } rewind
            && (rewind.IsRunning() || rewind.Epoch == view.ReplicationOf(role.Name)?.Epoch)
                ? [$"Rewind: {DatabaseRewind.Of(role.Name.Value, rewind).Message}"]
                : (string[])[],
        ];

    private static IEnumerable<string> Of(ClusterView view, RoleSpec role, DatabaseMember member)
    {
        var (node, spec) = (new NodeName(member.Node), role.Replication!);
        if (member.IsStale || view.CurrentReportOf(role.Name, node) is not { } report)
            yield break;

        foreach (var collation in report.Findings?.ChangedCollations ?? [])
        {
            yield return $"Member {node} has another version of {collation} than the recorded one, so its indexes may "
                + "give wrong results there. Use the same C library and ICU on all members.";
        }

        foreach (var missing in member.State == DatabaseMemberState.Primary ? report.Findings?.Missing ?? [] : [])
        {
            if (!missing.RefusesLogins)
                yield return $"The primary lacks {missing.What}.";
        }

        if (member.IsDelaying)
            yield return $"Delayed member {node} streams again once it has applied the WAL that it holds.";
        if (member is { ApplyDelay: null, ReplayLagBytes: { } lag } && lag - member.LagBytes > spec.MaxLagBytes)
            yield return $"Member {node} has {ByteSize.Describe(lag)} of WAL to replay. A query there may be blocking replay.";
        if (member.IsStreaming && spec.WhyNeverPromoted(node) is null)
        {
            foreach (var slot in view.MissingSlotsOn(role.Name, node))
                yield return $"The logical slot {slot} is not synchronized to {node} yet, and would not survive a failover there.";
        }

        foreach (var kept in report.Kept)
            yield return $"Member {node} keeps a copy for PostgreSQL {kept.Major} in {kept.Path}. Delete it when you no longer need it.";
    }
}
