using Holdfast.Blocks.State;
using Holdfast.Blocks.Tests.Support;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Locks;

namespace Holdfast.Blocks.Tests.State;

[Tier(Tier.Quick), Area(Area.Instant)]
public sealed class PinTests
{
    private const string PinId = "0123456789abcdef";

    [Fact]
    public async Task A_pinned_snapshot_survives_forget_and_unlock_until_it_is_unpinned()
    {
        using var workspace = await Workspace.CreateAsync();
        var (pinned, _) = (await BackUpAsync(workspace, seed: 1), await BackUpAsync(workspace, seed: 2));
        await PinAsync(workspace, pinned);
        await BackUpAsync(workspace, seed: 3);

        (await workspace.HoldfastAsync("vault", "unlock", "--remove-all")).Succeeded();
        (await workspace.HoldfastAsync("tag", "--add", "renamed", pinned)).Succeeded();
        var forget = await workspace.HoldfastAsync("vault", "forget", "--keep-last", "1", "--prune", "--json");

        Assert.Contains("in use by recovery test", forget.Succeeded());
        var left = await workspace.SnapshotsAsync();
        Assert.Equal((2, pinned), (left.Count, left[0].LastingId));
        (await workspace.HoldfastAsync("vault", "forget", left[0].Id)).FailedWith("snapshot.in-use");
        Assert.Contains(PinId, (await workspace.HoldfastAsync("vault", "pins")).Succeeded());
        (await workspace.HoldfastAsync("vault", "unpin", PinId)).Succeeded();
        (await workspace.HoldfastAsync("vault", "forget", left[0].Id)).Succeeded();
    }

    [Fact]
    public async Task A_pinned_snapshot_is_not_purged_from_the_trash()
    {
        using var workspace = await Workspace.CreateAsync();
        var (pinned, _) = (await BackUpAsync(workspace, seed: 1), await BackUpAsync(workspace, seed: 2));
        await PinAsync(workspace, pinned);
        (await workspace.HoldfastAsync("tag", "--add", "hf:delete-after=2020-01-01T00:00:00Z", pinned)).Succeeded();

        (await workspace.HoldfastAsync("vault", "forget", "--keep-last", "1")).Succeeded();

        Assert.Contains(await workspace.SnapshotsAsync(), snapshot => snapshot.LastingId == pinned);
    }

    [Fact]
    [Tier(Tier.Integration)]
    public async Task Restic_can_back_up_but_not_forget_while_a_snapshot_is_pinned()
    {
        using var workspace = await Workspace.CreateAsync();
        var pinned = await BackUpAsync(workspace, seed: 1);
        await PinAsync(workspace, pinned);

        (await workspace.RunAsync("restic", "backup", workspace["source"])).Succeeded();
        (await workspace.RunAsync("restic", "unlock")).Succeeded();

        (await workspace.RunAsync("restic", "forget", pinned)).FailedWith("Holdfast pin");
    }

    [Fact]
    public async Task A_reader_without_a_lock_follows_blobs_that_a_prune_moved()
    {
        using var workspace = await Workspace.CreateAsync();
        var kept = Content(seed: 1);
        Directory.CreateDirectory(workspace["source"]);
        File.WriteAllBytes(workspace["source/kept"], kept);
        var first = await BackUpAsync(workspace, seed: 2);
        await BackUpAsync(workspace, seed: 3);
        await using var vault = await workspace.OpenVaultAsync();
        var problems = new ProblemLog(TimeProvider.System, _ => { });
        var source = new PinnedBlobSource(vault, problems);

        (await workspace.HoldfastAsync("vault", "forget", first, "--prune", "--max-unused", "0")).Succeeded();

        await Assert.ThrowsAsync<HoldfastException>(() => vault.LoadAsync(BlobKind.Data, BlobId.Of(kept), default));
        Assert.Equal(kept, await source.LoadAsync(BlobKind.Data, BlobId.Of(kept), default));
        Assert.Empty(problems.Current);
        await Assert.ThrowsAsync<HoldfastException>(() =>
            source.LoadAsync(BlobKind.Data, BlobId.Of(Content(2)), default)
        );
        Assert.Equal("recovery.data-damaged", Assert.Single(problems.Current).Code);
    }

    [Fact]
    public async Task An_index_file_that_was_damaged_during_a_refresh_is_read_once_it_is_restored()
    {
        using var workspace = await Workspace.CreateAsync();
        await using var vault = await workspace.OpenVaultAsync();
        var source = new PinnedBlobSource(vault, new ProblemLog(TimeProvider.System, _ => { }));
        Directory.CreateDirectory(workspace["source"]);
        File.WriteAllBytes(workspace["source/kept"], Content(seed: 1));
        await BackUpAsync(workspace, seed: 2);
        var index = Assert.Single(new DirectoryInfo(Path.Join(workspace.Vault, "index")).GetFiles());
        var intact = File.ReadAllBytes(index.FullName);
        index.IsReadOnly = false;
        File.WriteAllBytes(index.FullName, new byte[intact.Length]);
        var blob = BlobId.Of(Content(seed: 1));
        await Assert.ThrowsAsync<HoldfastException>(() => source.LoadAsync(BlobKind.Data, blob, default));

        File.WriteAllBytes(index.FullName, intact);

        Assert.Equal(Content(seed: 1), await source.LoadAsync(BlobKind.Data, blob, default));
    }

    [Fact]
    public async Task A_damaged_snapshot_file_is_not_removed_while_a_pin_may_name_it()
    {
        using var workspace = await Workspace.CreateAsync();
        var pinned = await BackUpAsync(workspace, seed: 1);
        await PinAsync(workspace, pinned);
        var file = new FileInfo(Path.Join(workspace.Vault, "snapshots", pinned)) { IsReadOnly = false };
        File.WriteAllBytes(file.FullName, new byte[file.Length]);

        var forget = await workspace.HoldfastAsync("vault", "forget", pinned);
        var repair = await workspace.HoldfastAsync("vault", "repair", "snapshots", pinned, "--forget", "--apply");

        forget.FailedWith("snapshot.in-use");
        repair.FailedWith("snapshot.in-use");
        (await workspace.HoldfastAsync("vault", "unpin", PinId)).Succeeded();
        (await workspace.HoldfastAsync("vault", "forget", pinned)).Succeeded();
    }

    private static byte[] Content(int seed)
    {
        var content = new byte[100_000];
        new Random(seed).NextBytes(content);
        return content;
    }

    private static Task<string> BackUpAsync(Workspace workspace, int seed)
    {
        Directory.CreateDirectory(workspace["source"]);
        File.WriteAllBytes(workspace["source/file"], Content(seed));
        return workspace.BackUpAsync(workspace["source"]);
    }

    private static async Task PinAsync(Workspace workspace, string snapshot)
    {
        await using var vault = await workspace.OpenVaultAsync();
        await SnapshotPins.EnsureAsync(
            vault,
            new(PinId, "recovery test", DateTimeOffset.UnixEpoch, [snapshot]),
            default
        );
    }
}
