using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Tests.Backends;
using Holdfast.Vault.Tests.Snapshots;
using Holdfast.Vault.Tests.Vaults;
using Microsoft.Extensions.Time.Testing;

namespace Holdfast.Vault.Tests.Locks;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class NodeLeaseTests : IAsyncDisposable
{
    private static readonly TimeSpan Grant = TimeSpan.FromSeconds(3);

    private readonly StillClock _clock = new(Some.Noon);
    private readonly MemoryBackend _storage = new();
    private readonly Agent _agent = new() { Party = "cluster/a/1" };

    public ValueTask DisposeAsync() => _storage.DisposeAsync();

    [Fact]
    public async Task A_command_stops_deleting_when_its_lease_has_ended_although_the_vault_answers()
    {
        await using var created = await TestVault.InitAsync(_storage);
        var snapshot = await TestVault.BackUpAsync(created, Some.Noon, TestVault.Piece(1));
        var file = new VaultFile(VaultFileKind.Snapshot, snapshot.Id);
        await using var vault = await OpenAsync(_agent);
        await using var held = await VaultLock.ExcludeAsync(vault, _clock, default);
        await vault.Backend.RemoveAsync((await TestVault.FilesAsync(_storage, VaultFileKind.Index))[0], default);

        _agent.Party = "cluster/a/2";
        _clock.Advance(Grant);

        var error = await Assert.ThrowsAsync<HoldfastException>(() => vault.Backend.RemoveAsync(file, default));
        Assert.Equal("lock.lost", error.Code);
        Assert.NotNull(await _storage.LengthAsync(file, default));
    }

    [Fact]
    public async Task A_deletion_that_hangs_is_cancelled_when_the_grant_runs_out()
    {
        var (clock, begun) = (new FakeTimeProvider(), new TaskCompletionSource());
        var lease = new NodeLease(_agent, clock);
        await lease.JoinAsync(default);
        var deletion = lease.GuardAsync(
            token =>
            {
                begun.SetResult();
                return Task.Delay(Timeout.InfiniteTimeSpan, clock, token);
            },
            default
        );
        await begun.Task;

        _agent.Party = null;
        clock.Advance(Grant);

        Assert.Equal("lock.lost", (await Assert.ThrowsAsync<HoldfastException>(() => deletion)).Code);
    }

    [Theory, InlineData("cluster/a/1", true), InlineData(null, false)]
    public async Task Another_node_removes_only_a_lock_that_depends_on_an_ended_lease(string? party, bool isRemoved)
    {
        await (await TestVault.InitAsync(_storage)).DisposeAsync();
        _agent.Party = party;
        var other = new Agent { Party = "cluster/b/1" };
        await using var first = await OpenAsync(_agent);
        await using var second = await OpenAsync(other);
        await using var held = await VaultLock.ExcludeAsync(first, _clock, default);
        Assert.Null((await new LockRequest(second, LockKind.Shared, _clock).TryTakeAsync(default)).Held);

        other.Ended = "cluster/a/1";
        await using var shared = (await new LockRequest(second, LockKind.Shared, _clock).TryTakeAsync(default)).Held;

        Assert.Equal(isRemoved, shared is not null);
    }

    private async Task<VaultRepository> OpenAsync(Agent agent)
    {
        using var password = new VaultPassword("secret");
        var lease = new NodeLease(agent, _clock);
        var options = new VaultOptions { Locking = new() { Lease = lease } };
        return await VaultRepository.OpenAsync(new LeasedBackend(_storage, lease), password, options, default);
    }

    private sealed class Agent : ILeaseSource
    {
        public string? Party { get; set; }

        public string? Ended { get; set; }

        public Task<(string Party, TimeSpan Left)?> AskAsync(CancellationToken token) =>
            Task.FromResult<(string, TimeSpan)?>(Party is null ? null : (Party, Grant));

        public Task<bool> IsOverAsync(string party, CancellationToken token) => Task.FromResult(party == Ended);
    }
}
