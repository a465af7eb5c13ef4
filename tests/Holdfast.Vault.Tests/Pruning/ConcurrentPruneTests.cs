using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Checking;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Pruning;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Tests.Backends;
using Holdfast.Vault.Tests.Snapshots;
using Holdfast.Vault.Tests.Vaults;
using static Holdfast.Vault.Tests.Backends.BackendOperation;
using static Holdfast.Vault.Tests.Vaults.TestVault;

namespace Holdfast.Vault.Tests.Pruning;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class ConcurrentPruneTests : IAsyncLifetime
{
    private readonly StillClock _clock = new(Some.Noon);
    private VaultRepository _other = null!;

    private IVaultBackend Backend => _other.Backend;

    public async Task InitializeAsync() => _other = await OpenAsync(await PrunerTests.HalfForgottenAsync());

    public async Task DisposeAsync() => await _other.DisposeAsync();

    [Fact]
    public async Task Packs_are_copied_and_deleted_beside_backups_but_not_beside_a_repair_or_a_prune()
    {
        HashSet<BackendOperation> seen = [];
        await PruneAsync(async call =>
        {
            if (call.Is(Remove, VaultFileKind.Index))
                Assert.False(await CanLockAsync(LockKind.Shared));
            if (call.Is(Save, VaultFileKind.Index))
                Assert.True(await CanLockAsync(LockKind.Shared));
            if (call.File.Kind != VaultFileKind.Pack || !seen.Add(call.Operation))
                return;
            Assert.True(await CanLockAsync(LockKind.Shared) && await CanLockAsync(LockKind.Brief));
            Assert.False(await CanLockAsync(LockKind.Exclusive) || await CanLockAsync(LockKind.Prune));
        });

        Assert.Equal([Save, Read, List, Remove], seen.Order());
        Assert.Empty(await FilesAsync(Backend, VaultFileKind.Lock));
    }

    [Fact]
    public async Task A_check_between_the_changes_of_a_prune_finds_only_hints()
    {
        HashSet<ProblemKind> found = [];
        await PruneAsync(async call =>
        {
            if (call.Operation is Save or Remove)
                found.UnionWith((await CheckAsync()).Problems.Select(problem => problem.Kind));
        });

        Assert.Equal(ProblemKind.Hint, Assert.Single(found));
    }

    [Fact]
    public async Task A_backup_keeps_its_unindexed_pack_and_the_unused_data_that_it_refers_to()
    {
        var done = await PruneBesideBackupAsync(call => call.Number == 1, killedAt: int.MaxValue);

        Assert.Equal((2, 1), (done!.PacksReused, done.PacksUnreferenced));
        await AssertNextPruneFinishesAsync();
    }

    [Fact, Slow]
    public async Task A_backup_can_start_before_any_call_of_a_prune()
    {
        for (var (step, isReached) = (1, true); isReached; step++)
        {
            isReached = false;
            await PruneBesideBackupAsync(call => isReached |= call.Number >= step, killedAt: int.MaxValue);
            await AssertNextPruneFinishesAsync();
            await ResetAsync();
        }
    }

    [Fact, Slow]
    public async Task A_prune_beside_a_backup_can_be_killed_before_any_change()
    {
        for (var step = 1; await PruneBesideBackupAsync(_ => true, killedAt: step) is null; step++)
        {
            await AssertNextPruneFinishesAsync();
            await ResetAsync();
        }
    }

    [Fact, Slow]
    public async Task A_long_recheck_finishes_without_the_exclusive_lock()
    {
        var (locks, late) = (0, "");
        await _other.LoadIndexAsync(default);
        await using var vault = await OpenAsync(new FaultyBackend(Backend, Act));

        var done = await new Pruner(vault, TimeProvider.System).PruneAsync(new(), default);

        Assert.Equal(1, done.PacksReused);
        await AssertNextPruneFinishesAsync();

        Fault Act(BackendCall call) => Task.Run(() => ActAsync(call)).GetAwaiter().GetResult();

        async Task<Fault> ActAsync(BackendCall call)
        {
            if (call.Is(Save, VaultFileKind.Lock) && ++locks == 2)
                late = (await BackUpAsync(_other, Some.Noon, Piece(1))).Id;
            if (call.Operation == Load && call.File.Name == late)
                await Wait.UntilAsync(() => CanLockAsync(LockKind.Shared));
            return Fault.None;
        }
    }

    [Fact]
    public async Task What_a_backup_recorded_after_its_lock_was_taken_away_is_not_removed()
    {
        await _other.LoadIndexAsync(default);
        var removals = 0;

        // This commit takes one turn, so only the recheck after it can see the backup.
        await using var vault = await OpenAsync(new FaultyBackend(Backend, Act));
        await new Pruner(vault, _clock).PruneAsync(new PruneOptions().WithMaxUnused("0"), default);

        await AssertNextPruneFinishesAsync();

        Fault Act(BackendCall call)
        {
            if (call.Is(Remove, VaultFileKind.Index) && Interlocked.Increment(ref removals) == 1)
                Task.Run(() => BackUpAsync(_other, Some.Noon, Piece(1))).GetAwaiter().GetResult();
            return Fault.None;
        }
    }

    [Theory]
    [InlineData(Save, VaultFileKind.Pack, "Prune")]
    [InlineData(Remove, VaultFileKind.Index, "Prune")]
    [InlineData(Remove, VaultFileKind.Index, "Brief")]
    public async Task A_prune_that_loses_a_lock_deletes_no_pack(BackendOperation at, VaultFileKind kind, string lost)
    {
        var error = await FailsAsync(async call =>
        {
            foreach (var (name, record) in await LockFiles.ListAsync(_other, default))
            {
                if (call.Is(at, kind) && $"{record.Kind}" == lost)
                    await LockFiles.RemoveAsync(_other, name, default);
            }
        });

        Assert.Equal("lock.lost", error);
        await AssertNextPruneFinishesAsync();
    }

    [Theory, InlineData("Prune"), InlineData("Brief")]
    public async Task A_prune_that_loses_a_lock_during_the_recheck_removes_no_index_file(string lost)
    {
        var before = await FilesAsync(Backend, VaultFileKind.Index);
        await FailsAsync(async call =>
        {
            if (call.Is(List, VaultFileKind.Snapshot) && !await CanLockAsync(LockKind.Shared))
                await RemoveLockAsync(Enum.Parse<LockKind>(lost));
        });

        Assert.Empty(before.Except(await FilesAsync(Backend, VaultFileKind.Index)));
    }

    [Fact]
    public async Task A_prune_that_loses_its_lock_after_the_commit_deletes_no_pack()
    {
        var hasRemoved = false;
        var error = await FailsAsync(async call =>
        {
            hasRemoved |= call.Is(Remove, VaultFileKind.Index);
            if (hasRemoved && call.Is(List, VaultFileKind.Snapshot) && await CanLockAsync(LockKind.Shared))
                await RemoveLockAsync(LockKind.Prune);
        });

        Assert.Equal("lock.lost", error);
    }

    [Fact]
    public async Task A_backup_that_ends_just_before_the_commit_is_indexed_after_every_turn()
    {
        var (locks, errors) = (0, 0);
        await _other.LoadIndexAsync(default);
        await PruneAsync(async call =>
        {
            if (call.Is(Save, VaultFileKind.Lock) && ++locks == 2)
                await BackUpAsync(_other, Some.Noon, Piece(1));
            if (call.Is(Remove, VaultFileKind.Lock))
                errors += (await CheckAsync()).Problems.Count(problem => problem.Kind == ProblemKind.Error);
        });

        Assert.Equal(0, errors);
    }

    [Fact]
    public async Task A_pack_that_an_interrupted_backup_indexed_after_the_plan_is_kept()
    {
        var (index, content) = await SaveUnindexedPackAsync();
        await PruneAsync(call =>
            call.Is(Save, VaultFileKind.Pack) ? Backend.SaveAsync(index, content, default) : Task.CompletedTask
        );

        await AssertNextPruneFinishesAsync();
    }

    [Fact]
    public async Task The_partial_file_of_a_running_backup_is_not_a_leftover()
    {
        using var directory = new TempDirectory();
        await using var vault = await InitAsync(new DirectoryBackend(directory.Path));
        var partial = Path.Join(directory.Path, "index", $"{default(BlobId)}-tmp-0123456789ab");
        await File.WriteAllTextAsync(partial, "half");
        File.SetLastWriteTimeUtc(partial, Some.Noon.UtcDateTime.AddMinutes(-1));

        await using (await VaultLock.ShareAsync(vault, _clock, default))
            await new Pruner(vault, _clock).PruneAsync(new(), default);
        Assert.True(File.Exists(partial));

        await new Pruner(vault, _clock).PruneAsync(new(), default);
        Assert.False(File.Exists(partial));
    }

    [Fact]
    public async Task A_prune_whose_new_index_file_vanishes_deletes_no_pack()
    {
        var before = await FilesAsync(Backend, VaultFileKind.Index);
        var error = await FailsAsync(async _ =>
        {
            foreach (var file in (await FilesAsync(Backend, VaultFileKind.Index)).Except(before))
                await Backend.RemoveAsync(file, default);
        });

        Assert.Equal("prune.vault-changed", error);
        await AssertNextPruneFinishesAsync();
    }

    [Fact]
    public async Task A_listed_snapshot_that_cannot_be_found_stops_the_commit()
    {
        var error = await FailsAsync(call =>
            call.Is(Load, VaultFileKind.Snapshot) ? throw BackendErrors.Missing(Backend, call.File) : Task.CompletedTask
        );

        Assert.Equal("prune.vault-changed", error);
    }

    [Fact]
    public async Task Snapshots_that_are_tagged_while_the_plan_reads_them_keep_their_data()
    {
        Queue<Snapshot> untagged = new(await SnapshotFiles.ListAsync(_other, null, default));
        await PruneAsync(async call =>
        {
            while (call.Is(Load, VaultFileKind.Snapshot) && untagged.TryDequeue(out var one))
                await SnapshotFiles.ReplaceAsync(_other, one, one with { Tags = ["new"] }, default);
        });

        await AssertNextPruneFinishesAsync();
    }

    [Fact]
    public async Task A_full_vault_gets_its_space_from_the_packs_that_need_no_writing()
    {
        var isFull = true;
        var done = await PruneAsync(call =>
        {
            isFull &= !call.Is(Remove, VaultFileKind.Pack);
            var isRefused = isFull && call is { Operation: Save, File.Kind: not VaultFileKind.Lock };
            return isRefused ? throw BackendErrors.Full(Backend) : Task.CompletedTask;
        });

        Assert.Equal((1, 0), (done.PacksUnreferenced, done.UnusedAfter));
        Assert.Empty((await CheckAsync()).Problems);
    }

    [Fact]
    public async Task A_prune_that_could_not_commit_is_resumed_without_writing_again()
    {
        await FailsAsync(call => call.Is(Remove, VaultFileKind.Index) ? throw Killed() : Task.CompletedTask);

        await PruneAsync(call =>
            call is { Operation: Save, File.Kind: not VaultFileKind.Lock } ? throw Killed() : Task.CompletedTask
        );

        Assert.Empty((await CheckAsync()).Problems);
    }

    [Fact]
    public async Task Only_index_files_that_change_are_rewritten_until_there_are_many_small_ones()
    {
        var before = await FilesAsync(Backend, VaultFileKind.Index);
        await PruneAsync(_ => Task.CompletedTask);
        Assert.Equal(2, before.Intersect(await FilesAsync(Backend, VaultFileKind.Index)).Count());

        for (var count = 0; count < 16; count++)
            await _other.SaveUnpackedAsync(VaultFileKind.Index, "{\"packs\":[]}"u8.ToArray(), default);
        await AssertNextPruneFinishesAsync();

        Assert.Single(await FilesAsync(Backend, VaultFileKind.Index));
    }

    private HoldfastException Killed() => BackendErrors.Unreachable(Backend, "the process was killed.");

    private async Task ResetAsync()
    {
        await DisposeAsync();
        await InitializeAsync();
    }

    /// <summary>The backup ends only when the prune waits for it. Returns null if the prune was killed.</summary>
    private async Task<PruneStatistics?> PruneBesideBackupAsync(Func<BackendCall, bool> mayStart, int killedAt)
    {
        var (hasStarted, changes) = (false, 0);
        Func<Task>? finish = null;
        try
        {
            return await PruneAsync(async call =>
            {
                if (!hasStarted && mayStart(call))
                    hasStarted = (finish = await TryStartBackupAsync()) is not null;
                else if (finish is not null && await IsWaitingAsync())
                    await FinishAsync();
                if ((changes += call.Operation is Save or Remove ? 1 : 0) >= killedAt)
                    throw Killed();
            });
        }
        catch (HoldfastException) when (changes >= killedAt)
        {
            return null;
        }
        finally
        {
            await FinishAsync();
            await VaultLock.UnlockAsync(_other, all: true, _clock, default);
        }

        Task FinishAsync() => Interlocked.Exchange(ref finish, null)?.Invoke() ?? Task.CompletedTask;

        async Task<bool> IsWaitingAsync() =>
            (await LockFiles.ListAsync(_other, default)).Any(file => file.Record.Kind == LockKind.Waiting);
    }

    private async Task<Func<Task>?> TryStartBackupAsync()
    {
        if ((await new LockRequest(_other, LockKind.Shared, _clock).TryTakeAsync(default)).Held is not { } held)
            return null;
        var (index, content) = await SaveUnindexedPackAsync();
        return async () =>
        {
            await Backend.SaveAsync(index, content, default);
            await BackUpAsync(_other, Some.Noon, Piece(1), Piece(3), Piece(70), Piece(99));
            await held.DisposeAsync();
        };
    }

    /// <returns>The index file that it still lacks.</returns>
    private async Task<(VaultFile Index, byte[] Content)> SaveUnindexedPackAsync()
    {
        await _other.LoadIndexAsync(default);
        await _other.SaveAsync(BlobKind.Data, Piece(70), default);
        await _other.FlushAsync(default);
        var index = new VaultFile(VaultFileKind.Index, _other.Index.Files.Last().Name);
        var content = await Backend.LoadAsync(index, default);
        await Backend.RemoveAsync(index, default);
        return (index, content);
    }

    private async Task RemoveLockAsync(LockKind kind)
    {
        foreach (var (name, _) in (await LockFiles.ListAsync(_other, default)).Where(file => file.Record.Kind == kind))
            await LockFiles.RemoveAsync(_other, name, default);
    }

    private async Task<bool> CanLockAsync(LockKind kind)
    {
        await using var held = (await new LockRequest(_other, kind, _clock).TryTakeAsync(default)).Held;
        return held is not null;
    }

    private async Task<PruneStatistics> PruneAsync(Func<BackendCall, Task> before)
    {
        await using var vault = await Interleaving.OpenAsync(Backend, before);
        return await new Pruner(vault, _clock).PruneAsync(new PruneOptions().WithMaxUnused("0"), default);
    }

    private async Task<string> FailsAsync(Func<BackendCall, Task> before)
    {
        var packs = await FilesAsync(Backend, VaultFileKind.Pack);
        var error = await Assert.ThrowsAsync<HoldfastException>(() => PruneAsync(before));
        Assert.Empty(packs.Except(await FilesAsync(Backend, VaultFileKind.Pack)));
        return error.Code;
    }

    private Task<CheckReport> CheckAsync() => new Checker(_other, _clock).CheckAsync(new(), default);

    private async Task AssertNextPruneFinishesAsync()
    {
        Assert.DoesNotContain((await CheckAsync()).Problems, problem => problem.Kind == ProblemKind.Error);
        var expected = await ReadAllAsync(_other);
        await new Pruner(_other, _clock).PruneAsync(new PruneOptions().WithMaxUnused("0"), default);
        Assert.Equal(expected, await ReadAllAsync(_other));
        var report = await CheckAsync();
        Assert.Empty(report.Problems);
        Assert.Equal(0, report.UnusedBlobs);
    }
}
