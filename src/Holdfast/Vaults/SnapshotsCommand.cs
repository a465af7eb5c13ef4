using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.Vaults;

/// <summary><c>holdfast snapshots</c></summary>
internal static class SnapshotsCommand
{
    public static Verb Create()
    {
        var (access, choice, names) = (new VaultAccess(), new SnapshotChoiceOptions(), SnapshotChoiceOptions.Several());
        var latest = new Option<int?>("--latest") { Description = "Show only the newest N snapshots of each group.", HelpName = "N" };
        var groupBy = new Option<string?>("--group-by") { Description = "Group by host, paths, tags or volumes (comma-separated).", HelpName = "WHAT" };
        groupBy.Aliases.Add("-g");
        var trash = new Option<bool>("--trash") { Description = "Include snapshots in the trash." };
        return choice.AddTo(access.AddTo(new Verb("snapshots", "List the snapshots in a vault.", "holdfast snapshots --vault /srv/vault", "holdfast snapshots --vault /srv/vault --host web1 --latest 3") { names, latest, groupBy, trash, SnapshotTable.CompactOption() }))
            .Does(async (run, cancellationToken) =>
            {
                await using var vault = await access.OpenAsync(run, cancellationToken);
                var all = await LockedVault.SnapshotsAsync(run, vault.Repository, cancellationToken);
                var chosen = await choice.ChooseAsync(run, all, run.Get(names), cancellationToken, run.Get(trash));
                var by = run.Get(groupBy);
                // The newest of each group are meant by restic too when no groups are shown.
                var groups = (by is null ? SnapshotGrouping.Default : SnapshotGrouping.Parse(by)).Group(chosen)
                    .Select(group => group with { Snapshots = [.. group.Snapshots.Take(run.Get(latest) ?? int.MaxValue).Reverse()] }).ToList();
                if (by is null) Show(run, [.. groups.SelectMany(group => group.Snapshots).OrderBy(snapshot => snapshot.Time)]);
                else ShowGroups(run, groups);
            });
    }

    private static void Show(Invocation run, Snapshot[] snapshots) => run.Report.Result([.. snapshots.Select(VaultLines.ToLine)], KeepingJson.Default.SnapshotLineArray, _ =>
    {
        SnapshotTable.Write(run.Report, snapshots, compact: SnapshotTable.IsCompact(run));
        run.Report.Line(Phrases.Count(snapshots.Length, "snapshot", "snapshots"));
    });

    private static void ShowGroups(Invocation run, List<SnapshotGroup> groups) =>
        run.Report.Result([.. groups.Select(group => new SnapshotGroupLine(group.Key.ToString(), [.. group.Snapshots.Select(VaultLines.ToLine)]))], KeepingJson.Default.SnapshotGroupLineArray, _ =>
        {
            foreach (var group in groups)
            {
                run.Report.Line(run.Report.Palette.Bold(group.Key.ToString()));
                SnapshotTable.Write(run.Report, group.Snapshots, compact: SnapshotTable.IsCompact(run));
                run.Report.Line();
            }
        });
}
