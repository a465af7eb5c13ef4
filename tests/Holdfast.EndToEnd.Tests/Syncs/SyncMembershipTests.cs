using Holdfast.EndToEnd.Tests.Labs;
using Xunit;
using static Holdfast.EndToEnd.Tests.Syncs.LabSync;

namespace Holdfast.EndToEnd.Tests.Syncs;

/// <summary>Directories that leave a cluster's sync, return to it, or take another's place.</summary>
[Collection(SharedByRoles.Name)]
[Tier(Tier.Lab), Area(Area.Sync)]
public sealed class SyncMembershipTests(ThreePatientNodes lab) : IAsyncLifetime
{
    public Task InitializeAsync() => lab.ReadyAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    [ClusterFact]
    public async Task A_directory_that_returns_deletes_nothing_and_unrelated_files_are_held()
    {
        var a = lab["a"];
        await using var sync = new LabSync(lab, "returning");
        var (x, y, other) = (sync.Folder("x"), sync.Folder("y"), sync.Folder("other"));
        await a.ShellAsync(
            $"mkdir -p {x} {y} {other}; for i in 1 2 3 4 5; do echo $i | tee {x}/doc$i >{other}/photo$i; done"
        );
        await ApplyAsync(y);
        await sync.ArrivesAsync(a, $"{y}/doc5", "5");
        await sync.StateAsync("idle");

        await sync.DisposeAsync();
        var isGone =
            $"holdfast apply -f /tmp/declaration.yaml --dry-run && flock -n {y}/.holdfast/sync/returning/lock true";
        await sync.UntilAsync(
            async () => (await a.RunAsync(["sh", "-c", isGone], ClusterFixture.Limit)).ExitCode == 0,
            "the sync is gone and its endpoint has stopped"
        );
        await a.ShellAsync($"rm {y}/doc1");
        await ApplyAsync(y);
        await sync.ArrivesAsync(a, $"{y}/doc1", "1");

        await a.ShellAsync($"rm {y}/doc2");
        await sync.ArrivesAsync(a, $"{x}/doc2", null);
        await ApplyAsync(other);
        var held = (await sync.StateAsync("held")).GetProperty("held");
        Assert.Equal(("y", false), (held.Text("source"), held.GetProperty("canReject").GetBoolean()));
        Assert.Equal((null, null), (Read(a, $"{x}/photo1"), Read(a, $"{other}/doc1")));

        await a.ShellAsync($"rm {y}/doc3");
        await ApplyAsync(y);
        await sync.ArrivesAsync(a, $"{y}/doc3", "3");
        await sync.StateAsync("idle");

        Task ApplyAsync(string path) =>
            sync.ApplyAsync(
                $$"""
                rule: multi-way
                user: root
                endpoints:
                  x: { node: a, path: {{x}} }
                  y: { node: b, path: {{path}} }
                """
            );
    }
}
