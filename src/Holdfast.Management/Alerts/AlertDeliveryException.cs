namespace Holdfast.Management.Alerts;

/// <summary>A message did not arrive, or nobody knows whether it did.</summary>
/// <param name="reason">Why, a clause without a full stop.</param>
/// <param name="permanent">Whether it would be the same again.</param>
public sealed class AlertDeliveryException(string reason, bool permanent, Exception? inner = null) : HoldfastException(
    permanent ? ErrorKind.Invalid : ErrorKind.Unavailable, "alert.not-delivered", $"The message was not delivered: {reason}.", permanent ? "Fix the channel and test it again." : "Delivery will be retried.", inner)
{
    /// <summary>Gets why, a clause.</summary>
    public string Reason { get; } = reason;

    /// <summary>Gets whether it would be the same again.</summary>
    public bool Permanent { get; } = permanent;

    /// <summary>Gets how long the receiver wants no requests; null if it did not ask for a pause.</summary>
    public TimeSpan? RetryAfter { get; init; }
}
