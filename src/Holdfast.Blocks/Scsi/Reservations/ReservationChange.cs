namespace Holdfast.Blocks.Scsi.Reservations;

internal enum ReservationAction
{
    Register,
    Reserve,
    Release,
    Clear,
    Preempt,
    PreemptAndAbort,
    RegisterAndIgnoreExistingKey,
}

/// <summary>A PERSISTENT RESERVE OUT command.</summary>
/// <param name="Key">The sender's current key.</param>
/// <param name="ActionKey">The key to register or to preempt.</param>
internal sealed record ReservationRequest(
    string Port,
    ReservationAction Action,
    ulong Key,
    ulong ActionKey = 0,
    ReservationType Type = ReservationType.None
);

/// <summary>The effect of a <see cref="ReservationRequest"/>.</summary>
/// <param name="State">The same instance as before if nothing changes.</param>
internal sealed record ReservationChange(ReservationState State, ScsiResult Result = default)
{
    public IReadOnlyList<(string Port, Sense Attention)> Attentions { get; init; } = [];

    public IReadOnlyList<string> AbortedPorts { get; init; } = [];
}
