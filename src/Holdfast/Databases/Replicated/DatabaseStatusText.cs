using System.Globalization;
using Holdfast.Cli.Output;
using Holdfast.Cluster.Replication;
using Holdfast.Contracts.Databases;
using Holdfast.Contracts.Formatting;

namespace Holdfast.Cli.Databases.Replicated;

/// <summary>A replicated database's status as text.</summary>
internal static class DatabaseStatusText
{
    public static void Write(ReplicatedDatabase database, Report report)
    {
        var health = report.Palette.State(Phrases.Word(database.Health));
        report.Line($"Database {report.Palette.Bold(database.Name)}: {health}");
        report.Line($"  Replication: {Replication(database)}");
        report.Line($"  Automatic failover: {(database.CanFailOver ? "possible" : "not possible")}");
        report.Line($"  Connect: {database.ConnectionString}");
        if (database.ReadAddresses.Count > 0)
            report.Line($"  Read address: {string.Join(", ", database.ReadAddresses)}");

        report.Line();
        WriteMembers(database.Members, report);
        string[] notes =
        [
            .. database.Problems,
            .. database.Warnings.Select(warning => $"Warning: {warning}"),
            .. database.Members.SelectMany(Notes),
        ];
        if (notes.Length > 0)
            report.Line();
        foreach (var note in notes)
            TextWrap.Write(report.Out, note, report.Width, indent: 0);
        WritePromotions(database.Promotions, report);
    }

    private static void WriteMembers(IEnumerable<DatabaseMember> members, Report report)
    {
        var table = new TextTable("MEMBER", "STATE", "SYNC", "TIMELINE", "LSN", "LAG", "REPLAY LAG", "VERSION");
        foreach (var member in members)
        {
            table.Row(
                member.Node,
                member.State.ToWord(),
                member.IsSynchronous ? "yes"
                    : member.NeverSynchronous || member.NeverPromote || member.ApplyDelay is not null ? "never"
                    : Phrases.Nothing,
                Phrases.OrNothing(member.Timeline?.ToString(CultureInfo.InvariantCulture)),
                member is { IsStale: true, Lsn: { } last } ? $"{last} (stale)" : Phrases.OrNothing(member.Lsn),
                SizeText.Format(member.LagBytes),
                member is { ReplayLagBytes: > 0, ReplayLagSeconds: >= 1 and var seconds }
                    ? $"{SizeText.Format(member.ReplayLagBytes)}, {Durations.Format(TimeSpan.FromSeconds(Math.Round(seconds)))}"
                    : SizeText.Format(member.ReplayLagBytes),
                Phrases.OrNothing(member.Version)
            );
        }

        table.Write(report.Out, report.Palette, report.Width);
    }

    private static string Replication(ReplicatedDatabase database) =>
        database.Replication == ReplicationMode.Asynchronous
            ? $"asynchronous, max-lag {SizeText.Format(database.MaxLagBytes)}"
            : $"synchronous to {Phrases.Count(database.SynchronousStandbys, "standby", "standbys")}, "
                + $"on-standby-loss {Phrases.Word(database.OnStandbyLoss)}";

    private static IEnumerable<string> Notes(DatabaseMember member)
    {
        if (member.ApplyDelay is { } delay)
            yield return $"Member {member.Node} applies commits after {delay}, and is promoted only by force.";
        else if (member.NeverPromote)
            yield return $"Member {member.Node} is promoted only by force.";
        if (member.PendingRestart.Count > 0)
            yield return $"Member {member.Node} has a restart pending for {string.Join(", ", member.PendingRestart)}.";
        foreach (var wal in member.DivergedWal)
        {
            yield return $"Member {member.Node} keeps {SizeText.Format(wal.Bytes)} of diverged WAL, from {wal.Lsn} on "
                + $"timeline {wal.Timeline}, in {wal.Path}. Delete it when you no longer need it.";
        }
    }

    private static void WritePromotions(IReadOnlyList<DatabasePromotion> promotions, Report report)
    {
        if (promotions.Count == 0)
            return;

        report.Line();
        var table = new TextTable("PROMOTED", "KIND", "FROM", "TO", "TIMELINE", "LSN", "LOST");
        foreach (var promotion in promotions)
        {
            table.Row(
                Phrases.Instant(promotion.At),
                Phrases.Word(promotion.Kind),
                Phrases.OrNothing(promotion.From),
                promotion.To,
                promotion.Timeline.ToString(CultureInfo.InvariantCulture),
                promotion.Lsn,
                !promotion.MayHaveLostCommits ? "nothing"
                    : promotion.LostBytes > 0 ? $"at least {SizeText.Format(promotion.LostBytes)}"
                    : "unknown"
            );
        }

        table.Write(report.Out, report.Palette, report.Width);
    }
}
