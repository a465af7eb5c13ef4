using System.Collections.Immutable;

namespace Holdfast.Management.Alerts;

/// <summary>What the alert engine is told.</summary>
public abstract record AlertInput
{
    private AlertInput()
    {
    }

    /// <summary>All that a source sees now; what of it was open and is not among this is over. A source that could not look says nothing, and nothing of it closes.</summary>
    public sealed record Observed(string Source, ImmutableArray<AlertSignal> Signals) : AlertInput
    {
        /// <summary>Gets why a signal is no longer seen, or null if its condition has become good.</summary>
        public Func<AlertSignal, AlertOutcome?>? OutcomeOf { get; init; }
    }

    /// <summary>Something happened once. What happened to one subject at one time counts once, however often it is told.</summary>
    public sealed record Happened(AlertSignal Signal, DateTimeOffset At) : AlertInput;

    /// <summary>A subject was deleted, so what happened to it until then needs no attention.</summary>
    public sealed record Deleted(string Subject, DateTimeOffset At) : AlertInput;

    /// <summary>Somebody knows.</summary>
    public sealed record Acknowledged(string Alert, string By, string? Comment) : AlertInput;

    /// <summary>A message arrived.</summary>
    public sealed record Delivered(string Delivery) : AlertInput;

    /// <summary>A message did not arrive.</summary>
    /// <param name="Permanent">Whether it would be the same again: it is not tried any more.</param>
    public sealed record NotDelivered(string Delivery, string Reason, bool Permanent) : AlertInput
    {
        /// <summary>Gets how long the receiver wants no requests; null if it did not ask for a pause.</summary>
        public TimeSpan? RetryAfter { get; init; }
    }

    /// <summary>A test message was sent.</summary>
    /// <param name="Error">Why it was not delivered, or null if it was.</param>
    public sealed record Tested(string Channel, string? Error) : AlertInput;

    /// <summary>Time went by.</summary>
    public sealed record Tick : AlertInput;
}
