using System.Diagnostics;
using System.Runtime.CompilerServices;
using Xunit.Sdk;

namespace Holdfast.Testing;

/// <summary>
/// Polls in real time and throws <see cref="TimeoutException"/> at the limit. A timeout lets the runner repeat the
/// test, so a wait for data or for a single owner uses <c>ForDataAsync</c> or <see cref="Safety"/>.
/// </summary>
public static class Wait
{
    /// <summary>The default limit. It ends a hung test, and says nothing about speed.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    public static void Until(
        Func<bool> condition,
        [CallerArgumentExpression(nameof(condition))] string what = "",
        TimeSpan? limit = null
    )
    {
        var clock = Stopwatch.StartNew();
        while (!condition())
        {
            if (clock.Elapsed >= (limit ?? Limit))
                throw TimedOut(what, clock);
            Thread.Sleep(Pause(clock.Elapsed, TimeSpan.Zero));
        }
    }

    public static Task UntilAsync(
        Func<bool> condition,
        [CallerArgumentExpression(nameof(condition))] string what = "",
        TimeSpan? limit = null
    ) => UntilAsync(() => Task.FromResult(condition()), what, limit);

    public static Task UntilAsync(
        Func<Task<bool>> condition,
        [CallerArgumentExpression(nameof(condition))] string what = "",
        TimeSpan? limit = null
    ) => PollAsync(condition, isMet => isMet, limit, (_, clock) => TimedOut(what, clock));

    /// <summary>Returns the first value that is accepted. A timeout reports the last value.</summary>
    public static Task<T> ForValueAsync<T>(
        Func<Task<T>> read,
        Func<T, bool> accept,
        [CallerArgumentExpression(nameof(accept))] string what = "",
        TimeSpan? limit = null
    ) => PollAsync(read, accept, limit, (last, clock) => TimedOut(what, clock, $" Last value: {Describe(last)}"));

    /// <summary>Retries until no xUnit assertion fails. A timeout reports the last failure.</summary>
    public static Task AssertAsync(Action assertion, TimeSpan? limit = null) =>
        AssertAsync(
            () =>
            {
                assertion();
                return Task.CompletedTask;
            },
            limit
        );

    /// <inheritdoc cref="AssertAsync(Action, TimeSpan?)"/>
    public static Task AssertAsync(Func<Task> assertion, TimeSpan? limit = null) =>
        PollAsync(
            () => CatchFailureAsync(assertion),
            failure => failure is null,
            limit,
            (last, clock) => TimedOut("an assertion", clock, $" Last failure: {last!.Message}", last)
        );

    /// <summary>Waits for data to arrive or converge, and throws <see cref="SafetyViolationException"/> if not.</summary>
    public static Task ForDataAsync(
        Func<bool> condition,
        [CallerArgumentExpression(nameof(condition))] string what = "",
        TimeSpan? limit = null
    ) => Safety.CheckAsync(() => UntilAsync(condition, what, limit));

    /// <inheritdoc cref="ForDataAsync(Func{bool}, string, TimeSpan?)"/>
    public static Task ForDataAsync(
        Func<Task<bool>> condition,
        [CallerArgumentExpression(nameof(condition))] string what = "",
        TimeSpan? limit = null
    ) => Safety.CheckAsync(() => UntilAsync(condition, what, limit));

    private static async Task<T> PollAsync<T>(
        Func<Task<T>> read,
        Func<T, bool> accept,
        TimeSpan? limit,
        Func<T, Stopwatch, TimeoutException> timedOut
    )
    {
        var clock = Stopwatch.StartNew();
        while (true)
        {
            var began = clock.Elapsed;
            var value = await read().WaitAsync(limit > Limit ? limit.Value : Limit);
            if (accept(value))
                return value;

            // The last attempt begins after the limit, so that a stalled test host alone causes no timeout.
            if (began >= (limit ?? Limit))
                throw timedOut(value, clock);
            await Task.Delay(Pause(clock.Elapsed, clock.Elapsed - began), TimeProvider.System);
        }
    }

    /// <summary>Short waits react at once. Long waits and costly attempts leave the processor to the product.</summary>
    private static TimeSpan Pause(TimeSpan waited, TimeSpan attempt) =>
        TimeSpan.FromMilliseconds(
            Math.Clamp(Math.Max(Math.Min(waited.TotalMilliseconds / 20, 50), attempt.TotalMilliseconds * 4), 2, 200)
        );

    private static async Task<XunitException?> CatchFailureAsync(Func<Task> assertion)
    {
        try
        {
            await assertion();
            return null;
        }
        catch (XunitException failure)
        {
            return failure;
        }
    }

    private static string Describe(object? value) =>
        value is System.Collections.IEnumerable items and not (string or System.Text.Json.Nodes.JsonNode)
            ? $"[{string.Join(", ", items.Cast<object?>().Select(Describe))}]"
            : value?.ToString() ?? "null";

    private static TimeoutException TimedOut(string what, Stopwatch clock, string last = "", Exception? inner = null) =>
        new($"Timed out after {clock.Elapsed.TotalSeconds:0.#} s waiting for {what}.{last}", inner);
}
