using Holdfast.Agent.Fencing;
using Holdfast.Agent.Tests.Resources;
using Holdfast.Cluster.Fencing;

namespace Holdfast.Agent.Tests.Fencing;

/// <summary>A real fence agent, of the package fence-agents: the one that keeps the state of its machine in a file.</summary>
[Tier(Tier.Integration), Area(Area.Resources)]
public sealed class FenceAgentsTests : IDisposable
{
    private readonly string _file = Path.Combine(Path.GetTempPath(), $"fence-{Guid.NewGuid():n}");

    private PowerSwitch Power => PowerSwitch.Read($"fence_dummy type=file status_file={_file}", out _)!;

    public void Dispose() => File.Delete(_file);

    [FenceAgentFact]
    [Slow]
    public async Task A_real_agent_does_what_it_is_asked_for_and_says_so()
    {
        await File.WriteAllTextAsync(_file, "on");

        Assert.True((await AskAsync("monitor")).IsDone);
        Assert.Equal(new FenceAnswer(0, "Status: ON"), await AskAsync("status"));
        Assert.True((await AskAsync("off")).IsDone);
        Assert.Equal("off", await File.ReadAllTextAsync(_file));
        Assert.Equal(new FenceAnswer(2, "Status: OFF"), await AskAsync("status"));
        Assert.True((await AskAsync("on")).IsDone);
        Assert.Equal(new FenceAnswer(0, "Status: ON"), await AskAsync("status"));
    }

    [FenceAgentFact]
    [Slow]
    public async Task A_real_agent_that_fails_is_an_error_with_its_words()
    {
        var power = PowerSwitch.Read("fence_dummy type=fail power_timeout=1", out _)!;

        var answer = await FenceAgents.RunAsync(power, "off", "s3cret", TimeProvider.System, CancellationToken.None);

        Assert.Equal(1, answer.ExitCode);
        Assert.NotEmpty(answer.Said);
        Assert.DoesNotContain("s3cret", answer.Said, StringComparison.Ordinal);
    }

    [FenceAgentFact]
    [Slow]
    public async Task An_agent_may_switch_for_longer_than_Azure_takes_and_still_ends_within_the_attempt()
    {
        using TimeLimitRecorder off = new(), status = new();

        await FenceAgents.RunAsync(Power, "off", null, off, CancellationToken.None);
        await FenceAgents.RunAsync(Power, "status", null, status, CancellationToken.None);

        Assert.InRange(off.Longest, TimeSpan.FromSeconds(151), PowerFencing.LongestAttempt - (2 * status.Longest));
    }

    [Fact]
    public async Task An_agent_that_is_not_installed_is_no_answer()
    {
        var answer = await FenceAgents.RunAsync(PowerSwitch.Read("fence_nowhere ip=1", out _)!, "off", null, TimeProvider.System, CancellationToken.None);

        Assert.Equal(new FenceAnswer(null, "fence_nowhere is not installed here (package fence-agents)"), answer);
    }

    [FenceAgentFact]
    [Slow]
    public async Task Fabric_agents_are_told_from_power_agents_by_their_metadata()
    {
        static Task<bool> CutsPowerAsync(string text) => FenceAgentKind.CutsPowerAsync(PowerSwitch.Read(text, out _)!, TimeProvider.System, CancellationToken.None);

        Assert.True(await CutsPowerAsync("fence_dummy"));
        Assert.False(await CutsPowerAsync("fence_scsi"));
        Assert.False(await CutsPowerAsync("fence_dummy network-fencing=on"));
        Assert.False(await CutsPowerAsync("fence_nowhere"));
    }

    [FenceAgentFact]
    [Slow]
    public async Task A_secret_option_that_the_agent_repeats_is_hidden()
    {
        var power = PowerSwitch.Read($"fence_dummy status_file={_file} token=s3cret", out _)!; // It quotes unknown options.

        var answer = await FenceAgents.RunAsync(power, "status", null, TimeProvider.System, CancellationToken.None);

        Assert.Contains("token=…", answer.Said, StringComparison.Ordinal);
    }

    private Task<FenceAnswer> AskAsync(string action) => FenceAgents.RunAsync(Power, action, null, TimeProvider.System, CancellationToken.None);

    private sealed class FenceAgentFactAttribute : FactAttribute
    {
        public FenceAgentFactAttribute() => Skip = File.Exists("/usr/sbin/fence_dummy") ? null : "Missing Debian package: fence-agents. Install it with: apt-get install fence-agents";
    }
}
