using Holdfast.Blocks.Hydration;

namespace Holdfast.Blocks.Tests.Hydration;

[Tier(Tier.Quick), Area(Area.Instant)]
public sealed class ClientActivityTests
{
    private readonly ManualClock _clock = new();

    [Fact]
    public void Hydration_pauses_for_any_use_while_a_service_starts_but_not_afterwards()
    {
        var clients = new ClientActivity(_clock);
        clients.ExpectStart();

        Assert.Equal(0, HydratingTime(clients, 5000, clients.NoteUse));
        Assert.Equal(1000, HydratingTime(clients, 1000, clients.NoteUse));
    }

    [Fact]
    public void An_idle_mount_delays_hydration_only_briefly()
    {
        var clients = new ClientActivity(_clock);
        clients.ExpectStart();

        Assert.Equal(800, HydratingTime(clients, 1000, () => { }));
    }

    [Fact]
    public void Hydration_keeps_a_quarter_of_the_time_while_programs_wait_for_chunks()
    {
        var clients = new ClientActivity(_clock);
        clients.BeginFetch();
        Assert.Equal(1000, HydratingTime(clients, 4000, () => { }));

        clients.EndFetch();
        _clock.Milliseconds += 200;
        Assert.Equal(1000, HydratingTime(clients, 1000, () => { }));
    }

    private int HydratingTime(ClientActivity clients, int milliseconds, Action use)
    {
        var hydrating = 0;
        for (var i = 0; i < milliseconds; i++, _clock.Milliseconds++)
        {
            use();
            hydrating += clients.HasPriority ? 0 : 1;
        }

        return hydrating;
    }

    private sealed class ManualClock : TimeProvider
    {
        public long Milliseconds { get; set; } = 60_000;

        public override long TimestampFrequency => 1000;

        public override long GetTimestamp() => Milliseconds;
    }
}
