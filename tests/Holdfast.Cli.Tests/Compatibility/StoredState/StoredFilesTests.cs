using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Holdfast.DisasterRecovery;
using Holdfast.DisasterRecovery.Drills;

namespace Holdfast.Cli.Tests.Compatibility.StoredState;

/// <summary>Uses what the build of c1d8ed89 stored outside a cluster. README.md describes the archive.</summary>
[Tier(Tier.Integration), Area(Area.Upgrade)]
public sealed class StoredFilesTests(ArchiveSandbox sandbox) : IClassFixture<ArchiveSandbox>
{
    [RootFact]
    public Task A_half_hydrated_restore_finishes_and_keeps_its_changes() =>
        sandbox.RunAsync(
            """
            restore_instantly
            holdfast recovery show instant --wait
            holdfast recovery stop instant
            describe_tree files/instant | same expected/instant
            """
        );

    [RootFact]
    public Task An_overlay_serves_its_changes_and_saves_them_in_a_backup() =>
        sandbox.RunAsync(
            """
            serve_overlay
            describe_overlay | same expected/overlay
            holdfast recovery backup overlay
            holdfast recovery stop overlay
            holdfast restore latest --host recovery-overlay --target saved.img
            sha256sum <saved.img | same expected/overlay
            """
        );

    // Without the index, the edit would be a conflict and the deleted file would come back.
    [RootFact]
    public async Task A_sync_sends_only_new_changes_and_restores_its_kept_versions()
    {
        var lines = await sandbox.RunAsync(
            """
            echo 'edited after the upgrade' >files/laptop/agenda
            rm files/office/minutes
            sync_folders --verbose --json
            """
        );

        Assert.Equal(
            ["delete files/laptop minutes", "update files/office agenda"],
            lines
                .Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(line => JsonNode.Parse(line)!)
                .Where(line => (string?)line["type"] != "summary")
                .Select(line => $"{line["action"] ?? line} {line["folder"]} {line["path"]?["text"]}")
                .Order(StringComparer.Ordinal)
        );
        await sandbox.RunAsync(
            """
            diff -r -x .holdfast files/office files/laptop | same /dev/null
            cat files/laptop/disputed* | sort | same <(printf 'edited in the office\nedited on the road\n')
            holdfast sync undo files/laptop report obsolete
            cat files/laptop/{report,obsolete} | same <(printf 'draft\nfirst version\n')
            """
        );
    }

    // No command shows a saved report, so this uses the product's reader.
    [RootFact]
    public async Task A_drill_report_keeps_every_value()
    {
        var saved = await sandbox.RunAsync("mkdir -p actual/drill; cat expected/drill/report.json");

        var report = VersionedJson.Read(
            Encoding.UTF8.GetBytes(saved),
            DrillReport.CurrentVersion,
            DrillJson.Default.DrillReport
        );
        await File.WriteAllTextAsync(
            sandbox.Resolve("actual/drill/report.json"),
            JsonSerializer.Serialize(report, DrillJson.Default.DrillReport)
        );

        Assert.True(report.Passed);
        Assert.Contains(report.Lines(), line => line.StartsWith("RTO of role web", StringComparison.Ordinal));
        new ReportComparer().AssertNothingIsLost(sandbox.Resolve("expected/drill"), sandbox.Resolve("actual/drill"));
    }
}
