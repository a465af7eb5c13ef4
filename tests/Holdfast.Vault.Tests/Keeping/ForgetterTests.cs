using Holdfast.Model.Retention;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Healing;
using Holdfast.Vault.Keeping;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Tests.Backends;
using Holdfast.Vault.Tests.Snapshots;
using Holdfast.Vault.Tests.Vaults;

namespace Holdfast.Vault.Tests.Keeping;

/// <summary>Keeps the last of three snapshots. Each turn removes one, the newer first.</summary>
[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class ForgetterTests : IAsyncLifetime
{
    private readonly List<Snapshot> _made = [];
    private VaultRepository _other = null!;

    public async Task InitializeAsync()
    {
        _other = await TestVault.InitAsync(new MemoryBackend());
        for (var day = -3; day < 0; day++)
            _made.Add(await TestVault.BackUpAsync(_other, Some.Noon.AddDays(day)));
    }

    public async Task DisposeAsync() => await _other.DisposeAsync();

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, true)]
    [InlineData(1, false)]
    [InlineData(2, false)]
    public async Task A_pin_or_a_hold_that_arrives_before_a_turn_keeps_its_snapshot(int turn, bool isPin)
    {
        var plan = await ForgetAsync(turn, () =>
            isPin
                ? SnapshotPins.EnsureAsync(_other, new("pin", "a recovery", Some.Noon, [_made[0].Id]), default)
                : SnapshotFiles.ReplaceAsync(_other, _made[0], _made[0] with { Tags = [ReservedTags.Hold] }, default)
        );

        Assert.Equal(_made[1].Id, Assert.Single(plan.Forget).Id);
        Assert.Equal([_made[0].Time, _made[2].Time], (await LeftAsync()).Select(one => one.Time));
    }

    [Fact]
    public async Task The_last_snapshot_stays_when_another_process_forgets_the_one_to_keep()
    {
        var error = await Assert.ThrowsAsync<HoldfastException>(() =>
            ForgetAsync(2, () => SnapshotFiles.RemoveAsync(_other, _made[2], default))
        );

        Assert.Equal("forget.vault-changed", error.Code);
        Assert.Single(await LeftAsync());
    }

    [Fact]
    public async Task Each_snapshot_goes_to_the_trash_once_and_a_forget_without_work_takes_no_lock()
    {
        await ForgetAsync(0, () => Task.CompletedTask, TimeSpan.FromDays(1));
        await ForgetAsync(1, () => throw new InvalidOperationException("It took a lock."));

        Assert.Equal([true, true, false], (await LeftAsync()).Select(one => one.DeleteAfter() is not null));
    }

    [Fact]
    public async Task A_snapshot_that_failed_its_test_restore_does_not_displace_the_last_sound_one()
    {
        await DamageRecords.NoteTestAsync(_other, _made[2].Id, passed: false, Some.Noon, default);

        var plan = await ForgetAsync(0, () => Task.CompletedTask);

        Assert.Equal(_made[0].Id, Assert.Single(plan.Forget).Id);
    }

    [Fact]
    public async Task A_snapshot_that_needs_a_lost_pack_does_not_displace_the_last_sound_one()
    {
        await TestVault.BackUpAsync(_other, Some.Noon.AddHours(-1), TestVault.Piece(1));
        Assert.True(_other.Index.TryFind(BlobKind.Data, BlobId.Of(TestVault.Piece(1)), out var blob));
        var damage = new VaultDamage { Errors = 1, MissingPacks = [blob.Pack.ToString()] };
        await (await DamageRecords.LoadAsync(_other, default)).ReplaceAsync(_other, damage, default);

        var plan = await ForgetAsync(0, () => Task.CompletedTask);

        Assert.Equal([_made[0].Time, _made[1].Time], plan.Forget.Select(one => one.Time).Order());
    }

    [Fact]
    public async Task A_vault_that_refuses_deletions_gets_no_copies_in_the_trash()
    {
        await using var vault = await Interleaving.OpenAsync(_other.Backend, call =>
            call.Is(BackendOperation.Remove, VaultFileKind.Snapshot)
                ? throw BackendErrors.ReadOnly(_other.Backend, "append-only")
                : Task.CompletedTask
        );
        var forgetter = new Forgetter(vault, Decide, new StillClock(Some.Noon));

        var error = await Assert.ThrowsAsync<HoldfastException>(() => forgetter.RunAsync(default));

        Assert.Equal("vault.read-only", error.Code);
        Assert.Equal(_made.Select(one => one.Id), (await LeftAsync()).Select(one => one.Id));

        ForgetPlan Decide(SnapshotInventory found) =>
            ForgetPlanner.ByName(found.Readable, [_made[0]], Some.Noon, TimeSpan.FromDays(7));
    }

    private Task<IReadOnlyList<Snapshot>> LeftAsync() => SnapshotFiles.ListAsync(_other, null, default);

    private async Task<ForgetPlan> ForgetAsync(int turn, Func<Task> before, TimeSpan delay = default)
    {
        await using var vault = await Interleaving.OpenAsync(_other.Backend, call =>
            call.Is(BackendOperation.Save, VaultFileKind.Lock) && --turn == 0 ? before() : Task.CompletedTask
        );
        return await new Forgetter(vault, Decide, new StillClock(Some.Noon)).RunAsync(default);

        ForgetPlan Decide(SnapshotInventory found) =>
            ForgetPlanner.ByRules(found.Readable, new(), new(), KeepText.With(new(), "last", "1"), Some.Noon, delay);
    }
}
