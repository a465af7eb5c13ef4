using Holdfast.Blocks.State;
using Holdfast.Contracts.Recoveries;
using Holdfast.Protection.Reporting;
using Holdfast.Protection.Restores;
using Holdfast.Protection.VirtualMachines;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Vaults;

namespace Holdfast.Workers.Recoveries;

/// <summary>Finds the snapshots of a recovery. An overlay on any other snapshot would be a corrupt disk.</summary>
internal static class RecoverySnapshots
{
    public static async Task<IReadOnlyList<Snapshot>> ChooseAsync(
        RecoveryContext context,
        VaultRepository vault,
        RecoveryRequest request,
        CancellationToken cancellationToken
    )
    {
        if (request.ChooseAsync is { } choose)
            return await choose(vault, cancellationToken);

        var any = request.Filter ?? SnapshotSelection.Any(context.Time);
        var choices = request.SnapshotNames.Select(SnapshotChoice.Parse).ToList();
        var agent = choices.Exists(choice => choice.IsLatest) ? context.Locations.Agent : null;
        var filter = await any.WithClusterAsync(agent, context.Time, cancellationToken);
        List<Snapshot> snapshots = [];
        foreach (var choice in choices)
        {
            var snapshot = await SnapshotFinder.FindAsync(
                vault,
                choice,
                filter,
                request.Use,
                context.Warn,
                cancellationToken
            );
            snapshots.AddRange(Expand(snapshot, choice, request));
        }

        return snapshots;
    }

    public static async Task<IReadOnlyList<Snapshot>> FindRecordedAsync(
        RecoveryContext context,
        VaultRepository vault,
        RecoveryRequest request,
        RecoveryRecord record,
        CancellationToken cancellationToken
    )
    {
        var all = await SnapshotFiles.ListAsync(vault, VaultWarnings.LeftOut(context.Warn), cancellationToken);
        if (request.ChooseAsync is not null)
            return [.. record.Snapshots.Select(Find)];

        List<Snapshot> found = [.. record.Snapshots.Select(Find)];
        List<Snapshot> snapshots = [];
        foreach (var choice in request.SnapshotNames.Select(SnapshotChoice.Parse))
        {
            if (snapshots.Count >= found.Count || !Matches((snapshots.Count, choice)))
                throw OtherSnapshots(request, record);
            snapshots.AddRange(Expand(found[snapshots.Count], choice, request));
        }

        var disks = snapshots.Select(one => Record(one, request)).Select(one => (one.Tree, one.Disk));
        return disks.SequenceEqual(record.Snapshots.Select(one => (one.Tree, one.Disk)))
            ? snapshots
            : throw OtherSnapshots(request, record);

        bool Matches((int Index, SnapshotChoice Choice) entry) =>
            entry.Choice.IsLatest
                ? MatchesFilter(found[entry.Index], record.Snapshots[entry.Index])
                : entry.Choice.Name.Length > 0
                    && new[] { found[entry.Index].Id, record.Snapshots[entry.Index].Id }.Any(id =>
                        id.StartsWith(entry.Choice.Name, StringComparison.OrdinalIgnoreCase)
                    );

        // The original command must still resume after a change of tags, so the earlier ones count too.
        bool MatchesFilter(Snapshot snapshot, RecordedSnapshot recorded)
        {
            var filter = (request.Filter ?? SnapshotFilter.All) with { Trash = true };
            return filter.Matches(snapshot) || filter.Matches(snapshot with { Tags = [.. recorded.Tags ?? []] });
        }

        // The tree is compared too, because a repaired copy has the lasting ID of its original.
        Snapshot Find(RecordedSnapshot recorded) =>
            all.FirstOrDefault(one => one.LastingId == recorded.LastingId && one.Tree.ToString() == recorded.Tree)
            ?? throw new HoldfastException(
                ErrorKind.NotFound,
                "recovery.snapshot-missing",
                $"{request.StateDirectory} belongs to snapshot {recorded.Id[..8]} of the vault {record.Vault}, "
                    + $"which is not in {vault.Backend.Location}.",
                "Use that vault or a copy of it. Nothing was changed."
            );
    }

    public static RecordedSnapshot Record(Snapshot snapshot, RecoveryRequest request) =>
        new(
            snapshot.Id,
            snapshot.LastingId,
            snapshot.Tree.ToString(),
            snapshot.Tags,
            request.Kind == RecoveryKind.Vm ? VmSnapshot.SelectedDisk(snapshot)?.Path : null
        );

    public static HoldfastException OtherSnapshots(RecoveryRequest request, RecoveryRecord record) =>
        new(
            ErrorKind.Conflict,
            "recovery.other-snapshot",
            $"{request.StateDirectory} belongs to another recovery: {record.Kind} of "
                + (
                    record.Snapshots.Count == 0
                        ? "image files"
                        : string.Join(", ", record.Snapshots.Select(one => one.Id[..8]))
                )
                + ".",
            "Resume it with its original snapshots and filters, choose another state directory, "
                + $"or first run: holdfast recovery discard {request.StateDirectory}"
        );

    /// <summary>A VM gets one entry for each of its disks in a snapshot of files.</summary>
    private static IReadOnlyList<Snapshot> Expand(Snapshot snapshot, SnapshotChoice choice, RecoveryRequest request)
    {
        if (request.Kind != RecoveryKind.Vm)
            return [snapshot];
        return choice.Path.Length > 0 && snapshot.Facts.VmDisks.Count == 0
            ? throw new UsageException(
                "vm-disks",
                $"'{choice.Name}:{choice.Path}' selects a directory, but a VM needs a whole image.",
                "Remove the colon and the path."
            )
            : VmSnapshot.SelectDisks(snapshot, choice.Path);
    }
}
