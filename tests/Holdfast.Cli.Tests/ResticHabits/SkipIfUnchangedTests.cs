using System.Text.Json;
using Holdfast.Protection.Backups;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Cli.Tests.ResticHabits;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class SkipIfUnchangedTests : ResticHabitTest
{
    // A relative source: the directories above an absolute one are part of the snapshot, and /tmp keeps changing.
    [Fact]
    public async Task A_snapshot_is_omitted_only_if_a_live_and_complete_parent_has_the_same_data()
    {
        await ShellAsync(
            """
            cd data
            saves() { local before; before=$(ls ../vault/snapshots | wc -l); holdfast backup --skip-if-unchanged "${@:2}" .
              test "$(ls ../vault/snapshots | wc -l)" = $((before + $1)); }
            saves 1
            saves 0 --json >../summary
            holdfast forget --delay 1d latest
            saves 1
            echo two >a
            saves 1
            echo 'larger than the limit' >large
            saves 1 --exclude-larger-than 10
            saves 1 --exclude-larger-than 10 --tag hf:hold
            """
        );

        // The last three were saved although their trees are the same.
        var snapshots = JsonElement.Parse((await SucceedsAsync("snapshots", "--json")).Out).EnumerateArray();
        Assert.Single(snapshots.TakeLast(3).Select(snapshot => snapshot.GetProperty("tree").GetString()).Distinct());

        var summary = JsonElement.Parse((await File.ReadAllLinesAsync(Scratch["summary"]))[^1]);
        Assert.True(summary.GetProperty("skipped").GetBoolean());
        Assert.False(summary.TryGetProperty("snapshot_id", out _));
    }

    [Theory]
    [InlineData(false, false, true)]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    public void An_incomplete_snapshot_neither_is_omitted_nor_replaces_another(bool own, bool parent, bool omitted)
    {
        Assert.Equal(omitted, UnchangedSnapshot.CanBeOmitted(Make(own), Make(parent)));

        static Snapshot Make(bool isIncomplete) =>
            NewSnapshot.Of(DateTimeOffset.UnixEpoch, default(BlobId), null) with
            {
                Facts = new() { IsIncomplete = isIncomplete },
            };
    }
}
