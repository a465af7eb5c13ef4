namespace Holdfast.Blocks.Scsi.Reservations;

/// <summary>The service actions of PERSISTENT RESERVE OUT (SPC-4, 5.13.7 to 5.13.11), without I/O.</summary>
internal static class ReservationRules
{
    public const int MaxRegistrations = 256;

    public static ReservationChange Apply(ReservationState state, ReservationRequest request)
    {
        var ownKey = state.KeyOf(request.Port);
        return request.Action switch
        {
            ReservationAction.RegisterAndIgnoreExistingKey => Register(state, request),
            _ when request.Key != ownKey => new(state, ScsiResult.Conflict),
            ReservationAction.Register => Register(state, request),
            _ when ownKey == 0 => new(state, ScsiResult.Conflict),
            ReservationAction.Reserve => Reserve(state, request),
            ReservationAction.Release => Release(state, request),
            ReservationAction.Clear => new(state.WithRegistrations([]))
            {
                Attentions = Notify(state.Registrations, request, Sense.ReservationsPreempted),
            },
            _ => Preempt(state, request),
        };
    }

    private static ReservationChange Register(ReservationState state, ReservationRequest request)
    {
        var others = state.Registrations.Where(registration => registration.Port != request.Port).ToList();
        if (request.ActionKey != 0)
        {
            return others.Count < MaxRegistrations
                ? new(state.WithRegistrations([.. others, new(request.Port, request.ActionKey)]))
                : new(state, Sense.InsufficientRegistrationResources);
        }

        var next = state.WithRegistrations(others);
        return next.Type == state.Type ? new(next) : Released(state, next, request);
    }

    private static ReservationChange Reserve(ReservationState state, ReservationRequest request) =>
        !IsValid(request.Type) ? new(state, Sense.InvalidFieldInCdb)
        : state.Type == ReservationType.None ? new(state.ReservedBy(request.Port, request.Type))
        : state.IsHolder(request.Port) && state.Type == request.Type ? new(state)
        : new(state, ScsiResult.Conflict);

    private static ReservationChange Release(ReservationState state, ReservationRequest request) =>
        !state.IsHolder(request.Port) ? new(state)
        : state.Type != request.Type ? new(state, Sense.InvalidRelease)
        : Released(state, state.Released(), request);

    private static ReservationChange Released(
        ReservationState before,
        ReservationState after,
        ReservationRequest request
    ) =>
        new(after)
        {
            Attentions = before.AdmitsRegistrants
                ? Notify(after.Registrations, request, Sense.ReservationsReleased)
                : [],
        };

    private static ReservationChange Preempt(ReservationState state, ReservationRequest request)
    {
        var preemptsAll = request.ActionKey == 0;
        if (preemptsAll && !state.IsHeldByAll)
            return new(state, Sense.InvalidFieldInParameterList);
        var takesOver = preemptsAll || state.KeyOf(state.Holder) == request.ActionKey;
        if (takesOver && !IsValid(request.Type))
            return new(state, Sense.InvalidFieldInCdb);

        var removed = state.Registrations.Where(one => preemptsAll || one.Key == request.ActionKey).ToList();
        if (removed.Count == 0)
            return new(state, ScsiResult.Conflict);
        if (takesOver)
            removed.RemoveAll(registration => registration.Port == request.Port);

        var next = state.WithRegistrations(state.Registrations.Except(removed));
        if (takesOver)
            next = next.ReservedBy(request.Port, request.Type);
        var preempted = Notify(removed, request, Sense.RegistrationsPreempted);
        var released = next.Type == state.Type ? [] : Notify(next.Registrations, request, Sense.ReservationsReleased);
        return new(next)
        {
            Attentions = [.. preempted, .. released],
            AbortedPorts =
                request.Action == ReservationAction.PreemptAndAbort ? [.. removed.Select(one => one.Port)] : [],
        };
    }

    private static bool IsValid(ReservationType type) => type != ReservationType.None && Enum.IsDefined(type);

    private static List<(string, Sense)> Notify(
        IEnumerable<Registration> registrations,
        ReservationRequest request,
        Sense attention
    ) => [.. registrations.Where(one => one.Port != request.Port).Select(one => (one.Port, attention))];
}
