using Holdfast.Store;

namespace Holdfast.Management.Feed;

/// <summary>Runs each rule when its inputs change or its deadline comes. A slow rule delays no other.</summary>
internal sealed class RuleScheduler(TimeProvider time)
{
    /// <summary>Changes come in bursts, and a failover should be over before its consequences are computed.</summary>
    public static readonly TimeSpan Settling = TimeSpan.FromSeconds(1);

    /// <summary>Inputs are compared at least this often, so a change that nobody announces is not lost.</summary>
    public static readonly TimeSpan CompareInterval = TimeSpan.FromSeconds(5);

    private readonly RecurringSignal _changed = new();
    private readonly long _origin = time.GetTimestamp();

    private TimeSpan Now => time.GetElapsedTime(_origin);

    /// <summary>Announces that an input may have changed.</summary>
    public void Notify() => _changed.Set();

    /// <summary>Runs until cancelled, or until a rule throws.</summary>
    public async Task RunAsync(IEnumerable<Rule> rules, CancellationToken cancellationToken)
    {
        var entries = rules.Select(rule => new Entry(rule) { Deadline = Now + rule.FirstDelay }).ToList();
        await using var timer = time.CreateTimer(_ => Notify(), null, CompareInterval, CompareInterval);
        while (true)
        {
            var (changed, next) = (_changed.Next, Now + CompareInterval);
            foreach (var entry in entries)
            {
                if (entry.Run is { IsCompleted: true } ended)
                    entry.Finish(await ended);
                if (entry.Run is not null)
                    continue;
                var (now, inputs) = (Now, entry.Rule.Inputs());
                var due = entry.DueAt(inputs, now);
                if (due <= now)
                    entry.Start(inputs, Start(entry.Rule, cancellationToken));
                else if (due < next)
                    next = due;
            }

            // Timers round down to whole milliseconds, which would spin just before a deadline.
            var pause = Math.Max(1, Math.Ceiling((next - Now).TotalMilliseconds));
            timer.Change(TimeSpan.FromMilliseconds(pause), CompareInterval);
            await changed.WaitAsync(cancellationToken);
        }
    }

    private Task<Outcome> Start(Rule rule, CancellationToken cancellationToken)
    {
        var run = RunAsync();
        run.GetAwaiter().OnCompleted(Notify); // Its result may be another rule's input.
        return run;

        async Task<Outcome> RunAsync()
        {
            await Task.Yield(); // SQLite answers on the caller's thread.
            var started = Now;
            var pause = await rule.RunAsync(cancellationToken);
            return new(Now, Now - started, pause < Rule.Refresh ? pause : Rule.Refresh);
        }
    }

    private sealed record Outcome(TimeSpan Ended, TimeSpan Took, TimeSpan Pause);

    private sealed class Entry(Rule rule)
    {
        private object? _inputs;
        private TimeSpan? _changedAt;
        private Outcome? _last;

        public Rule Rule => rule;

        public TimeSpan Deadline { get; set; }

        public Task<Outcome>? Run { get; private set; }

        public TimeSpan DueAt(object? inputs, TimeSpan now)
        {
            if (_last is null || (_changedAt is null && Equals(inputs, _inputs)))
                return Deadline;
            _changedAt ??= now;
            var (settled, rested) = (_changedAt.Value + Settling, _last.Ended + rule.Rest(_last.Took));
            var early = settled > rested ? settled : rested;
            return early < Deadline ? early : Deadline;
        }

        /// <param name="inputs">As they were before the run, so that a change during it causes another.</param>
        public void Start(object? inputs, Task<Outcome> run) => (_inputs, _changedAt, Run) = (inputs, null, run);

        public void Finish(Outcome outcome) => (_last, Deadline, Run) = (outcome, outcome.Ended + outcome.Pause, null);
    }
}
