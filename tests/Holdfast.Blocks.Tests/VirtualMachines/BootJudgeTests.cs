using Holdfast.Blocks.VirtualMachines;

namespace Holdfast.Blocks.Tests.VirtualMachines;

[Tier(Tier.Quick), Area(Area.Instant)]
public sealed class BootJudgeTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(150);

    [Fact]
    public void A_guest_that_writes_but_ignores_the_power_button_fails_at_the_timeout()
    {
        var (verdict, presses) = Run(null, second => At(second) with { WrittenBytes = 4096 });

        Assert.Equal(
            new BootVerdict(
                false,
                $"the guest did not shut down on the power button within {Durations.Format(Timeout)}"
            ),
            verdict
        );
        Assert.Equal([6, 26, 46, 66, 86, 106, 126, 146], presses);
    }

    [Fact]
    public void A_guest_whose_disk_is_never_idle_is_still_asked()
    {
        var (verdict, presses) = Run(null, second =>
            At(second) with
            {
                WrittenBytes = second,
                IsPoweredOff = second > 70,
            }
        );

        Assert.True(verdict.Booted);
        Assert.Equal([60], presses);
    }

    [Theory]
    [InlineData(3, 2, 0)] // Before any press.
    [InlineData(9, 0, 0)] // Without writing after the press.
    [InlineData(9, 8, 7)] // After a reset, which the press did not survive.
    public void A_power_off_alone_is_no_evidence(int offAt, int secondWriteAt, int resetAt)
    {
        var (verdict, _) = Run(null, second =>
            At(second) with
            {
                WrittenBytes = second >= secondWriteAt ? 1024 : 512,
                Resets = second >= resetAt ? 1 : 0,
                IsPoweredOff = second >= offAt,
            }
        );

        Assert.Equal(new BootVerdict(false, "the guest powered off before it was seen to boot"), verdict);
    }

    [Fact]
    public void The_expected_text_may_arrive_in_pieces_with_colors_and_after_a_restart()
    {
        const string Output = "shop \u001b[0;32mlogin\u001b[0m:";

        var (verdict, presses) = Run("shop login:", second =>
            At(second) with
            {
                SerialLog = $"{Output[second - 1]}",
                WrittenBytes = 512,
                Resets = 1,
            }
        );

        Assert.True(verdict.Booted);
        Assert.Empty(presses);
    }

    [Fact]
    public void The_expected_text_counts_only_on_the_serial_port_and_not_beside_a_failure()
    {
        Assert.False(Run("up", second => At(second) with { ScreenText = "up", FirmwareLog = "up" }).Verdict.Booted);
        Assert.False(
            Run("up", second => At(second) with { SerialLog = "up Kernel panic - not syncing" }).Verdict.Booted
        );
    }

    [Theory]
    [InlineData(20, false)]
    [InlineData(30, false)] // The second boot is slower.
    [InlineData(int.MaxValue, true)]
    public void A_shutdown_counts_only_if_the_guest_stays_on_without_the_button(int offAgainAt, bool booted)
    {
        var judge = new BootJudge(null, Timeout);
        Assert.True(Watch(judge, second => Guest(second, offAt: 20)).Verdict.Booted);

        var (verdict, presses) = Watch(judge.CreateControl()!, second => Guest(second, offAgainAt));

        Assert.Equal(booted, verdict.Booted);
        Assert.Empty(presses);

        static BootObservation Guest(int second, int offAt) =>
            At(second) with
            {
                WrittenBytes = second < offAt ? 512 : 1024,
                IsPoweredOff = second >= offAt,
            };
    }

    private static BootObservation At(int second) => new(TimeSpan.FromSeconds(second));

    private static (BootVerdict Verdict, List<int> Presses) Run(string? expected, Func<int, BootObservation> guest) =>
        Watch(new(expected, Timeout), guest);

    private static (BootVerdict Verdict, List<int> Presses) Watch(BootJudge judge, Func<int, BootObservation> guest)
    {
        List<int> presses = [];
        for (var second = 1; ; second++)
        {
            if (judge.Observe(guest(second)) is { } verdict)
                return (verdict, presses);
            if (judge.WantsPowerButton)
                presses.Add(second);
        }
    }
}
