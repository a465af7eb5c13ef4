using Holdfast.Management.Feed;
using Holdfast.Simulation.Engine;

namespace Holdfast.Management.Tests.Feed;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class RuleSchedulerTests
{
    private readonly SimulatedTime _time = new();
    private readonly StepContext _context = new();
    private readonly RuleScheduler _scheduler;
    private readonly List<double> _starts = [];
    private Task _running = Task.CompletedTask;
    private int _input;

    public RuleSchedulerTests() => _scheduler = new(_time);

    [Fact]
    public void Without_a_change_a_rule_runs_only_for_the_full_refresh()
    {
        Start(Recording(pause: 86400));
        RunUntil(100);

        _scheduler.Notify();
        RunUntil(700);

        Assert.Equal([0, 300, 600], _starts);
    }

    [Fact]
    public void A_rule_runs_at_its_deadline()
    {
        Start(Recording(pause: 7));

        RunUntil(22);

        Assert.Equal([0, 7, 14, 21], _starts);
    }

    [Fact]
    public void Changes_that_keep_coming_do_not_postpone_a_rule()
    {
        Start(Recording());

        for (var at = 10.0; at < 10.9; at += 0.25)
            ChangeAt(at);
        RunUntil(60);

        Assert.Equal([0, 11], _starts);
    }

    [Fact]
    public void A_change_that_nobody_announces_is_found()
    {
        Start(Recording());
        RunUntil(12);

        _input++;
        RunUntil(60);

        Assert.Equal([0, 16], _starts);
    }

    [Fact]
    public void A_change_during_a_run_causes_another_run()
    {
        Start(Recording(takes: 4));

        ChangeAt(2);
        RunUntil(60);

        Assert.Equal([0, 5], _starts);
    }

    [Fact]
    public void A_rest_delays_a_change_but_not_a_deadline()
    {
        Start(Recording(pause: 20) with { Rest = _ => TimeSpan.FromSeconds(_starts.Count == 1 ? 8 : 100) });

        ChangeAt(2);
        ChangeAt(10);
        RunUntil(30);

        Assert.Equal([0, 8, 28], _starts);
    }

    [Fact]
    public void A_change_does_not_shorten_the_first_delay()
    {
        Start(Recording() with { FirstDelay = TimeSpan.FromSeconds(20) });

        ChangeAt(2);
        RunUntil(60);

        Assert.Equal([20], _starts);
    }

    [Fact]
    public void A_rule_that_hangs_delays_no_other()
    {
        Start(new(_ => new TaskCompletionSource<TimeSpan>().Task, () => _input), Recording());

        ChangeAt(10);
        RunUntil(60);

        Assert.Equal([0, 11], _starts);
    }

    [Fact]
    public void An_exception_of_a_rule_ends_the_scheduler()
    {
        Start(new(_ => throw new InvalidOperationException(), () => null), Recording());

        RunUntil(1);

        Assert.IsType<InvalidOperationException>(_running.Exception?.InnerException);
    }

    private Rule Recording(double pause = 300, double takes = 0) =>
        new(
            async cancellationToken =>
            {
                _starts.Add(_time.Now.TotalSeconds);
                await Task.Delay(TimeSpan.FromSeconds(takes), _time, cancellationToken);
                return TimeSpan.FromSeconds(pause);
            },
            () => _input
        );

    private void Start(params Rule[] rules) =>
        _context.Post(_ => _running = _scheduler.RunAsync(rules, CancellationToken.None), null);

    private void ChangeAt(double seconds)
    {
        RunUntil(seconds);
        _input++;
        _scheduler.Notify();
    }

    private void RunUntil(double seconds)
    {
        var (end, outer) = (TimeSpan.FromSeconds(seconds), SynchronizationContext.Current);
        using var last = _time.CreateTimer(_ => { }, null, end - _time.Now, Timeout.InfiniteTimeSpan);
        SynchronizationContext.SetSynchronizationContext(_context);
        do _context.Drain();
        while (_time.AdvanceToNext(end));
        SynchronizationContext.SetSynchronizationContext(outer);
    }

    private sealed class StepContext : SynchronizationContext
    {
        private readonly Queue<Action> _ready = [];

        public override void Post(SendOrPostCallback d, object? state) => _ready.Enqueue(() => d(state));

        public void Drain()
        {
            while (_ready.TryDequeue(out var step))
                step();
        }
    }
}
