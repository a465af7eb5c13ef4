using Holdfast.Agent.Resources.VirtualMachines;
using Holdfast.Agent.Resources.VirtualMachines.Backups;
using Holdfast.Contracts.Vms;

namespace Holdfast.Agent.Tests.Resources.VirtualMachines;

[Tier(Tier.Quick), Area(Area.Volumes)]
public sealed class GuestHealthTests : IDisposable
{
    private readonly TempDirectory _directory = new("hfvm");
    private readonly SteppedClock _clock = new();
    private readonly List<string> _events = [];
    private readonly FakeQemu _qemu;
    private readonly GuestHealth _health;
    private readonly GuestAgent _agent;
    private readonly GuestFiles _files;
    private string? _impairment;

    public GuestHealthTests()
    {
        var role = TestRole.Of("{ type: virtual-machine, disks: [/a, /b], guest-agent: on, guest-agent-timeout: 2m }");
        var context = TestRole.Context(role, new QemuLeash()) with
        {
            RunDirectory = _directory.Path,
            Time = _clock,
            ReportImpairment = impairment => _impairment = impairment,
            Tell = (kind, _) => _events.Add(kind),
        };
        var unit = new GuestUnit(context);
        _files = unit.Files;
        (_qemu, _health, _agent) = (new(unit.Files), new(context, unit), new(unit.Files, _clock));
    }

    public void Dispose()
    {
        _qemu.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public async Task A_paused_guest_is_reported_once_and_continued_at_each_check()
    {
        _qemu.State = GuestMonitor.DiskError;

        Assert.Null(await CheckAfterAsync(0));
        Assert.Null(await CheckAfterAsync(600));
        Assert.Equal("paused: there is no space left for /b", _impairment);
        _qemu.State = GuestMonitor.Running;
        Assert.Null(await CheckAfterAsync(2));

        Assert.Null(_impairment);
        Assert.Equal(2, _qemu.Commands.Count(command => command == "cont"));
        Assert.Equal(["resource.paused", "resource.recovered"], _events);
    }

    [Theory]
    [InlineData(GuestMonitor.Sent)]
    [InlineData(GuestMonitor.SwitchingOver)]
    [InlineData(GuestMonitor.Received)]
    public async Task A_guest_that_a_migration_has_paused_is_never_continued(string state)
    {
        _qemu.State = state;

        Assert.Null(await CheckAfterAsync(0));

        Assert.DoesNotContain("cont", _qemu.Commands);
    }

    [Fact]
    public async Task A_silent_guest_agent_is_shown_first_and_fails_the_guest_after_its_timeout()
    {
        _qemu.AgentAnswers = false;

        Assert.Equal((null, null), (await CheckAfterAsync(0), _impairment));
        Assert.Equal((null, "unresponsive: its guest agent does not answer"), (await CheckAfterAsync(31), _impairment));
        Assert.Contains("guest-agent-timeout of 2m", await CheckAfterAsync(90), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(GuestMonitor.Running, false)]
    [InlineData(GuestMonitor.DiskError, true)]
    public async Task A_stopped_guest_agent_or_a_pause_does_not_count_as_silence(string state, bool isAgentStarted)
    {
        _qemu.AgentAnswers = false;
        await CheckAfterAsync(0);

        (_qemu.State, _qemu.IsAgentStarted) = (state, isAgentStarted);
        Assert.Null(await CheckAfterAsync(600));
        (_qemu.State, _qemu.IsAgentStarted) = (GuestMonitor.Running, true);

        Assert.Null(await CheckAfterAsync(2));
    }

    [Fact]
    public async Task A_freeze_may_take_longer_than_the_minute_that_Windows_allows()
    {
        using var time = new TimeLimitRecorder();
        _qemu.AgentReply = """{"return":1}""";

        Assert.Null(await new GuestAgentClient(_files, time).WhileFrozenAsync(() => Task.CompletedTask, default));

        Assert.True(time.Longest > TimeSpan.FromMinutes(1));
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(90, true)]
    public async Task Only_a_recent_freeze_excuses_a_silent_guest_agent(int secondsAgo, bool fails)
    {
        _qemu.AgentAnswers = false;
        await File.WriteAllTextAsync(_files.FrozenMarker, "");
        File.SetLastWriteTimeUtc(_files.FrozenMarker, _clock.GetUtcNow().UtcDateTime.AddSeconds(-secondsAgo));
        await CheckAfterAsync(0);

        Assert.Equal(fails, await CheckAfterAsync(600) is not null);
    }

    [Fact]
    public async Task A_qemu_that_does_not_answer_is_shown_but_not_restarted()
    {
        _qemu.Dispose();

        Assert.Null(await CheckAfterAsync(0));
        Assert.Null(await CheckAfterAsync(600));

        Assert.StartsWith("unresponsive: qemu", _impairment, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_shutdown_is_not_left_waiting_for_a_guest_agent_that_does_not_answer()
    {
        _qemu.AgentAnswers = false;

        Assert.False(await _agent.TryShutDownAsync(CancellationToken.None));

        Assert.DoesNotContain("guest-shutdown", _qemu.Commands);
    }

    [Fact]
    public async Task Only_valid_addresses_and_printable_names_are_taken_from_a_guest()
    {
        string[] texts = ["127.0.0.1", "fe80::1", "<b>", @"\ud800", "10.0.0.5"];
        var entries = string.Join(',', texts.Select(text => $$"""{"ip-address":"{{text}}"}"""));
        _qemu.AgentReply =
            $$"""{"return":[7,{"ip-addresses":5},{"name":"e\u001b[2J","ip-addresses":[3,{"ip-address":4},{{entries}}]}]}""";

        Assert.Equal([new VmAddress("e?[2J", "10.0.0.5")], await _agent.ReadAddressesAsync(CancellationToken.None));
    }

    [Theory]
    [InlineData(100, GuestAgent.MaxAddresses)]
    [InlineData(20_000, null)]
    public async Task The_reply_of_a_guest_is_bounded(int addresses, int? expected)
    {
        var entries = string.Join(',', Enumerable.Repeat("""{"ip-address":"10.0.0.5"}""", addresses));
        _qemu.AgentReply = $$"""{"return":[{"name":"{{new string('e', 999)}}","ip-addresses":[{{entries}}]}]}""";

        var taken = await _agent.ReadAddressesAsync(CancellationToken.None);

        Assert.Equal(expected, taken?.Count);
        Assert.All(taken ?? [], address => Assert.Equal(64, address.Interface.Length));
    }

    private Task<string?> CheckAfterAsync(int seconds)
    {
        _clock.Seconds += seconds;
        return _health.CheckAsync(CancellationToken.None);
    }

    /// <summary>Its timers never fire, so that a busy machine cannot make an answer late.</summary>
    private sealed class SteppedClock : TimeProvider
    {
        public long Seconds { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Seconds;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, period);
    }
}
