using Microsoft.Extensions.Time.Testing;

namespace Holdfast.Sync.Tests.Simulation;

/// <summary>Runs continuations on the test's thread in a seeded order. Time passes only when nothing else can run.</summary>
internal sealed class Scheduler : SynchronizationContext, IDisposable
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(50);

    private readonly List<(SendOrPostCallback Callback, object? State)> _ready = [];
    private readonly SynchronizationContext? _previous = Current;

    public Scheduler(int seed)
    {
        Random = new(seed);
        SetSynchronizationContext(this);
    }

    public Random Random { get; }

    public FakeTimeProvider Time { get; } = new();

    public override void Post(SendOrPostCallback d, object? state) => _ready.Add((d, state));

    public void Step()
    {
        if (_ready.Count == 0)
        {
            Time.Advance(Tick);
            return;
        }

        var index = Random.Next(_ready.Count);
        var (callback, state) = _ready[index];
        _ready.RemoveAt(index);
        callback(state);
    }

    public void RunUntil(Func<bool> condition)
    {
        for (var steps = 0; !condition(); steps++)
        {
            Assert.True(steps < 1_000_000, "The session makes no progress.");
            Step();
        }
    }

    public void RunFor(TimeSpan duration)
    {
        var end = Time.GetUtcNow() + duration;
        RunUntil(() => Time.GetUtcNow() >= end);
    }

    public T Run<T>(Task<T> task)
    {
        RunUntil(() => task.IsCompleted);
        return task.GetAwaiter().GetResult();
    }

    public void Dispose() => SetSynchronizationContext(_previous);
}
