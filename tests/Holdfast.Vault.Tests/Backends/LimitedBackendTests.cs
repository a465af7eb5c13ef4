using Holdfast.Vault.Backends;
using Holdfast.Vault.Tests.Vaults;

namespace Holdfast.Vault.Tests.Backends;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class LimitedBackendTests
{
    private readonly ManualTime _time = new();

    private static CancellationToken Never => CancellationToken.None;

    [Fact]
    public async Task Uploads_take_the_time_that_the_limit_says()
    {
        await using var backend = new LimitedBackend(new MemoryBackend(), 1000, null, _time);
        var start = _time.GetTimestamp();

        for (var i = 0; i < 20; i++) await SaveAsync(backend, 500 + i);

        Assert.InRange(_time.GetElapsedTime(start), TimeSpan.FromSeconds(9), TimeSpan.FromSeconds(11.5));
    }

    [Fact]
    public async Task Downloads_have_a_limit_of_their_own()
    {
        await using var backend = new LimitedBackend(new MemoryBackend(), null, 1000, _time);
        var file = await SaveAsync(backend, 5000);
        Assert.Empty(_time.Waits);
        var start = _time.GetTimestamp();

        await backend.LoadAsync(file, Never);
        await backend.ReadAsync(file, 100, new byte[2000], Never);

        Assert.InRange(_time.GetElapsedTime(start), TimeSpan.FromSeconds(5.5), TimeSpan.FromSeconds(7));
    }

    [Fact]
    public async Task A_pause_saves_up_one_second_and_no_more()
    {
        await using var backend = new LimitedBackend(new MemoryBackend(), 1000, null, _time);
        _time.Advance(TimeSpan.FromHours(1));
        await SaveAsync(backend, 1000);
        Assert.Empty(_time.Waits);

        await SaveAsync(backend, 1001);

        Assert.Equal(1.0, _time.Waits.Single().TotalSeconds, 0.01);
    }

    [Fact]
    public async Task A_lock_does_not_wait_behind_packs()
    {
        var clock = new StillClock(DateTimeOffset.UnixEpoch);
        await using var backend = new LimitedBackend(new MemoryBackend(), 64 << 10, 64 << 10, clock);
        var packs = Enumerable.Range(0, 5).Select(_ => BackendContract.Make(VaultFileKind.Pack, 16 << 20)).Select(pack => backend.SaveAsync(pack.File, pack.Content, Never)).ToList();
        var (file, content) = BackendContract.Make(VaultFileKind.Lock, 200);

        var saving = backend.SaveAsync(file, content, Never);

        Assert.True(saving.IsCompletedSuccessfully);
        Assert.Equal(content, await backend.LoadAsync(file, Never));
        Assert.All(packs, pack => Assert.False(pack.IsCompleted));
        clock.Advance(TimeSpan.FromHours(1));
        await Task.WhenAll(packs);
    }

    private static async Task<VaultFile> SaveAsync(LimitedBackend backend, int length)
    {
        var (file, content) = BackendContract.Make(VaultFileKind.Pack, length);
        await backend.SaveAsync(file, content, Never);
        return file;
    }
}
