using System.Diagnostics.CodeAnalysis;
using Holdfast.Agent.Jobs;
using Holdfast.Agent.Tests.Resources;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Leash.Protocol;

namespace Holdfast.Agent.Tests.Jobs;

[SuppressMessage("Design", "CA1001", Justification = "xunit calls DisposeAsync.")]
[Tier(Tier.Quick), Area(Area.Jobs)]
public sealed class BackupFreezeTests : IAsyncLifetime
{
    private readonly FakeLeash _leash = new();
    private readonly Clock _time = new();
    private int _reserved;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _leash.DisposeAsync();

    [Fact]
    public async Task Disks_are_frozen_as_requested_and_share_one_limit()
    {
        var freezes = Freezes(new("db"));

        Assert.True(await AskAsync(freezes, ["/data"], begins: true));
        _time.Now += TimeSpan.FromMilliseconds(400);
        Assert.True(await AskAsync(freezes, ["/wal"]));
        Assert.Equal(["db/wal"], _leash.Frozen);
        Assert.True(await AskAsync(freezes, []));

        Assert.Equal(
            [1000d, 600d],
            _leash.Calls.OfType<FreezeRequest>().Select(request => request.Limit.TotalMilliseconds)
        );
        Assert.Equal((0, 0), (_leash.Frozen.Count, _reserved));
    }

    [Fact]
    public async Task The_end_is_refused_if_a_disk_was_thawed_early()
    {
        var freezes = Freezes(new("db"));
        await AskAsync(freezes, ["/data", "/wal"], begins: true);

        _leash.Frozen.Remove("db/data");

        Assert.False(await AskAsync(freezes, []));
        Assert.Equal((0, 0), (_leash.Frozen.Count, _reserved));
    }

    [Fact]
    public async Task A_silent_worker_loses_its_freeze_and_cannot_continue_it()
    {
        var freezes = Freezes(new("db"));
        await AskAsync(freezes, ["/data"], begins: true);

        _time.Now += BackupFreeze.Limit;
        await freezes.EndIfExpiredAsync();

        Assert.Equal((0, 0), (_leash.Frozen.Count, _reserved));
        Assert.False(await AskAsync(freezes, []));
    }

    [Fact]
    public async Task A_reservation_without_a_freeze_has_the_same_limit()
    {
        var freezes = Freezes(new("db"));
        Assert.True(await AskAsync(freezes, [], begins: true));
        Assert.Equal(1, _reserved);

        _time.Now += BackupFreeze.Limit;
        await freezes.EndIfExpiredAsync();

        Assert.Equal(0, _reserved);
    }

    [Theory]
    [InlineData("db", "/home")]
    [InlineData(null, "/data")]
    public async Task Only_the_disks_of_the_assigned_role_are_frozen(string? role, string mountPoint)
    {
        Assert.False(await AskAsync(Freezes(role is null ? null : new RoleName(role)), [mountPoint], begins: true));
        Assert.Equal((0, 0), (_leash.Calls.Count, _reserved));
    }

    private static async Task<bool> AskAsync(WorkerFreezes freezes, string[] mountPoints, bool begins = false) =>
        (await freezes.AnswerAsync(new WorkerMessage.Freeze(1, mountPoints, begins), default)).Granted;

    private WorkerFreezes Freezes(RoleName? role) => new(BeginAsync, role, _ => { });

    private Task<BackupFreeze> BeginAsync(RoleName role, CancellationToken cancellationToken)
    {
        _reserved++;
        var units = new Dictionary<string, string> { ["/data"] = "db/data", ["/wal"] = "db/wal" };
        return Task.FromResult(
            new BackupFreeze(_leash, new(role.Value, 1, new RoleEpoch(1, 1)), units, () => _reserved--, _time)
        );
    }

    private sealed class Clock : TimeProvider
    {
        public TimeSpan Now { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Now.Ticks;
    }
}
