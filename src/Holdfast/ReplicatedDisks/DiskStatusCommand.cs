using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Contracts;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.ReplicatedDisks;

namespace Holdfast.Cli.ReplicatedDisks;

/// <summary><c>holdfast disk status</c></summary>
internal static class DiskStatusCommand
{
    public static Verb Create()
    {
        var name = new Argument<string?>("NAME")
        {
            Description = "The replicated disk. The default is all.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        return new Verb(
            "status",
            "Show the copies of replicated disks, and the progress of a resync.",
            "holdfast disk status",
            "holdfast disk status data --json"
        )
        {
            name,
        }.Does(
            (run, stop) =>
                run.Get(name) is { } one
                    ? run.ShowAsync(DiskApi.Get.At(one), disk => Write([disk], run.Report), stop)
                    : run.ShowAsync(DiskApi.List, list => Write(list.Disks, run.Report), stop)
        );
    }

    private static void Write(IReadOnlyList<ReplicatedDisk> disks, Report report)
    {
        if (disks.Count == 0)
            report.Line("No replicated disks. Create one: holdfast disk create NAME --on NODE:DEVICE --on NODE:DEVICE");
        foreach (var disk in disks)
        {
            var size = disk.Copies.Max(copy => copy.Activity?.Bytes) is { } bytes
                ? $", {ByteSize.Describe(bytes)}"
                : "";
            var user = disk.Role is null ? "no role" : $"role {disk.Role}";
            report.Line($"Disk {disk.Name} is {Phrases.Word(disk.Health)}: {disk.Device}{size}, used by {user}.");
            var table = new TextTable("NODE", "DEVICE", "COPY", "DRBD");
            foreach (var copy in disk.Copies)
                table.Row(copy.Node, copy.Device, Phrases.Word(copy.State), Phrases.OrNothing(Describe(copy.Activity)));
            table.Write(report.Out, report.Palette, report.Width);
            report.Line($"Last verified: {When(disk.VerifiedAt)}. Next: {When(disk.VerifyDue)}.");
            if (disk.ResyncRate is { } rate)
                report.Line($"Resync rate: at most {ByteSize.Describe(rate)} per second.");
            foreach (var problem in disk.Problems)
                TextWrap.Write(report.Out, problem, report.Width, indent: 0);
        }

        static string When(DateTimeOffset? time) => time is { } at ? Phrases.Instant(at) : "never";
    }

    private static string? Describe(DiskActivity? drbd)
    {
        if (drbd is null)
            return null;
        var link = drbd.Link switch
        {
            DrbdLink.StandAlone => "disconnected",
            DrbdLink.SyncSource => "resync source",
            DrbdLink.SyncTarget => $"resync {drbd.Percent ?? 0:0}%, {ByteSize.Describe(drbd.OutOfSyncBytes)} left",
            DrbdLink.Verifying => $"verifying {drbd.Percent ?? 0:0}%",
            _ => Phrases.Word(drbd.Link),
        };
        return $"{(drbd.IsPrimary ? "Primary" : "Secondary")}, {drbd.Disk}, {link}"
            + (drbd.IsSuspended ? ", I/O frozen" : "");
    }
}
