using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Tests.Backends;
using Holdfast.Vault.Tests.Snapshots;
using Holdfast.Vault.Tests.Vaults;

namespace Holdfast.Vault.Tests.Locks;

[Tier(Tier.Quick), Area(Area.Backup)]
public class BriefLockTests
{
    private readonly StillClock _clock = new(Some.Noon);

    [Theory]
    [InlineData("Brief")]
    [InlineData("Waiting")]
    public async Task A_reader_waits_without_being_asked_to(string kind)
    {
        await using var other = await TestVault.InitAsync(new MemoryBackend());
        var name = await LockFiles.SaveAsync(other, Job(1).As(Enum.Parse<LockKind>(kind)), default);
        var looks = 0;
        await using var vault = await Interleaving.OpenAsync(other.Backend, call =>
            call.Is(BackendOperation.List, VaultFileKind.Lock) && ++looks == 5
                ? LockFiles.RemoveAsync(other, name, default)
                : Task.CompletedTask
        );

        await using var held = await VaultLock.ShareAsync(vault, _clock, default);

        Assert.Equal(6, looks);
    }

    [Fact]
    public async Task Only_a_reader_passes_an_overdue_lock_and_a_writer_is_told_what_to_do()
    {
        await using var other = await TestVault.InitAsync(new MemoryBackend());
        var name = await LockFiles.SaveAsync(other, Job(1).As(LockKind.Brief), default);
        TaskCompletionSource<string> told = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using var password = new VaultPassword("secret");
        VaultOptions options = new() { Locking = new() { OnWait = (held, _) => told.SetResult(held.Message) } };
        await using var vault = await VaultRepository.OpenAsync(other.Backend, password, options, default);
        _clock.Advance(LockRules.OverdueAfter);

        List<string> warnings = [];
        Assert.Null(await VaultLock.ShareUnlessOverdueAsync(vault, warnings.Add, _clock, default));
        var writer = VaultLock.ShareAsync(vault, _clock, default);

        Assert.Contains(
            "vault unlock --remove-all",
            await told.Task.WaitAsync(TimeSpan.FromMinutes(1), TimeProvider.System)
        );
        Assert.Single(warnings);
        Assert.False(writer.IsCompleted);
        await LockFiles.RemoveAsync(other, name, default);
        await (await writer).DisposeAsync();
    }

    [Theory, InlineData("Brief", 59), InlineData("Exclusive", 600)]
    public void A_recent_lock_and_that_of_a_repair_are_not_overdue(string kind, int seconds) =>
        Assert.False(LockRules.IsOverdue(Job(1).As(Enum.Parse<LockKind>(kind)), Some.Noon.AddSeconds(seconds)));

    [Fact]
    public async Task A_waiting_prune_holds_back_neither_a_running_job_nor_anybody_after_it_was_killed()
    {
        await using var vault = await TestVault.InitAsync(new MemoryBackend());
        await using (await VaultLock.ShareAsync(vault, _clock, default))
        {
            await LockFiles.SaveAsync(vault, Job(1).As(LockKind.Waiting), default);
            Assert.True(await CanShareAsync());
        }

        Assert.False(await CanShareAsync());
        _clock.Advance(TimeSpan.FromMinutes(1));
        Assert.True(await CanShareAsync());

        async Task<bool> CanShareAsync()
        {
            var request = new LockRequest(vault, LockKind.Shared, _clock);
            await using var held = (await request.TryTakeAsync(default)).Held;
            return held is not null;
        }
    }

    [Fact]
    public void A_long_backup_makes_others_wait_only_once()
    {
        HoldBackSchedule schedule = new();

        var seconds = Enumerable
            .Range(0, 3600)
            .Where(second => schedule.ShouldHoldBack([Job(-1), Job(second)], TimeSpan.FromSeconds(second)));

        Assert.Equal([0, 1, 2, 3, 4], seconds.ToList());
    }

    [Theory]
    [InlineData(3)]
    [InlineData(25)]
    public void Overlapping_short_jobs_cannot_starve_a_prune(int jobSeconds)
    {
        HoldBackSchedule schedule = new();
        List<int> running = [0];
        for (var second = 1; running.Count > 0; second++)
        {
            Assert.True(second < 150);
            if (!schedule.ShouldHoldBack(running.Select(Job), TimeSpan.FromSeconds(second)))
                running.Add(second);
            running.RemoveAll(started => second - started >= jobSeconds);
        }
    }

    private static LockRecord Job(int pid) =>
        new()
        {
            Hostname = "elsewhere",
            Pid = pid,
            Time = Some.Noon,
        };
}
