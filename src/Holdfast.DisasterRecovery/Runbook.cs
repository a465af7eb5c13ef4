using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Formatting;
using Holdfast.DisasterRecovery.Keys;
using Holdfast.DisasterRecovery.Manifests;
using Holdfast.DisasterRecovery.Rebuilds;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery;

/// <summary>A cluster's recovery procedure, for offline use. It contains no secrets.</summary>
/// <param name="ManifestCreated">When the cluster was as described.</param>
internal sealed record Runbook(string Cluster, DateTimeOffset ManifestCreated, string Markdown)
{
    public static Runbook Of(
        StoredManifest manifest,
        IReadOnlyList<Snapshot> snapshots,
        RunbookVault vault,
        IEnumerable<IDisasterScenario> scenarios,
        SnapshotSelector selector
    )
    {
        var layout = manifest.Layout;
        List<Snapshot> eligible = [.. snapshots.Where(selector.Accepts).OrderByDescending(one => one.Time)];
        string[] asOf = selector.AsOf is { } time
            ?
            [
                $"It lists the snapshots as of {Phrases.Instant(time)}. To use them, add `--as-of '{Phrases.Instant(time)}'` to each command.",
            ]
            : [];
        string[] lines =
        [
            $"# Recovery runbook for cluster {layout.Name}",
            "",
            $"Written {Phrases.Instant(selector.Now)} from the manifest of {Phrases.Instant(manifest.Created)}.",
            .. asOf,
            "",
            "## What you need",
            "",
            $"- The vault `{vault.Location}`, or a copy of it, and any login for its server.",
            .. RunbookKeys.Needs(manifest),
            "- Root access to a machine with Holdfast that can reach the vault and the nodes.",
            "",
            "Each command shows its plan and waits for confirmation. `holdfast recover status` shows an",
            "unfinished recovery.",
            .. RunbookKeys.Section(eligible),
            "",
            "## Nodes",
            "",
            .. Table(["Node", "Kind", "Voter", "Address", "API port"], layout.Nodes.Select(RowOf)),
            "",
            "## Shared volumes",
            "",
            .. Table(["Volume", "Device", "Size", "Content", "WWID", "Possible owners"], layout.Volumes.Select(RowOf)),
            "",
            "## Backups in the vault",
            "",
            .. Table(["Item", "Newest snapshot", "To restore it by itself"], VaultItem.In(eligible).Select(RowOf)),
            "",
            $"Any copies of fleet machines are separate vaults at `{vault.Location.TrimEnd('/')}/fleet/NAME`,",
            "with the same password. `fleet/_server` there has the fleet server's records. `holdfast recover cluster`",
            "restores both, and so does `holdfast fleet recover DIR`.",
            .. scenarios.SelectMany(scenario =>
                (IEnumerable<string>)
                    ["", $"## {scenario.Info.Situation}", "", .. scenario.RunbookSection(manifest, eligible, vault)]
            ),
        ];
        return new(layout.Name, manifest.Created, string.Join('\n', lines));
    }

    private static string[] RowOf(VaultItem item) =>
        [
            ControlCharacters.EscapeLine(item.Name),
            Phrases.Instant(item.Snapshots[0].Time),
            $"`{ControlCharacters.EscapeLine(item.Command)}`",
        ];

    private static string[] RowOf(LayoutNode node) =>
        [node.Name, Phrases.Word(node.Kind), node.Voter ? "yes" : "no", node.Address, $"{node.ApiPort}"];

    private static string[] RowOf(LayoutVolume volume) =>
        [
            volume.Id,
            volume.Device,
            SizeText.Format(volume.Disk?.Bytes),
            volume.Disk is { } disk ? TargetDiskCheck.Describe(disk) : Phrases.Nothing,
            Phrases.OrNothing(volume.Disk?.Wwid),
            string.Join(", ", volume.Owners.Order(StringComparer.Ordinal)),
        ];

    private static IEnumerable<string> Table(string[] headings, IEnumerable<string[]> rows) =>
        rows.ToList() is { Count: > 0 } all
            ? all.Prepend([.. headings.Select(_ => "---")])
                .Prepend(headings)
                .Select(cells =>
                    $"| {string.Join(" | ", cells.Select(cell => cell.Replace("|", "\\|", StringComparison.Ordinal)))} |"
                )
            : ["None."];
}
