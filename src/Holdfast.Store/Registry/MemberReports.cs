using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;

namespace Holdfast.Store.Registry;

/// <summary>Compares the reports of database members as they are stored.</summary>
public static class MemberReports
{
    /// <summary>Whether two reports differ in more than their time.</summary>
    public static bool Differ(MemberReport one, MemberReport other) =>
        !Encode(one with { At = default }).Span.SequenceEqual(Encode(other with { At = default }).Span);

    /// <summary>Whether two reports differ in more than their time and WAL positions.</summary>
    public static bool DifferInState(MemberReport? one, MemberReport other) =>
        one is null || Differ(WithoutPositions(one), WithoutPositions(other));

    public static ReadOnlyMemory<byte> Encode(MemberReport report) =>
        RegistryJson.Encode(report, RegistryJson.Default.MemberReport);

    /// <summary>
    /// Whether a write of this key only advanced a member's positions under a serving primary. A busy database does that
    /// every second. Between two primaries, members wait for each other's positions.
    /// </summary>
    internal static bool IsProgress(string key, ClusterView before, ClusterView after)
    {
        if (!key.StartsWith(RegistryKeys.Members, StringComparison.Ordinal) || after.Unreadable.ContainsKey(key))
            return false;

        var name = key[RegistryKeys.Members.Length..];
        return RoleName.IsValid(name)
            && new RoleName(name) is { Role: var role, Node: { } node }
            && after.PrimaryReportOf(role) is not null
            && after.CurrentReportOf(role, node) is { } next
            && !DifferInState(before.CurrentReportOf(role, node), next);
    }

    private static MemberReport WithoutPositions(MemberReport report) =>
        report with
        {
            Position = report.Position is { } position ? position with { Lsn = 0 } : null,
            ReplayLsn = null,
            Standbys = [.. report.Standbys.Select(link => link with { FlushLsn = 0, ReplayLsn = 0, ReplayLag = null })],
        };
}
