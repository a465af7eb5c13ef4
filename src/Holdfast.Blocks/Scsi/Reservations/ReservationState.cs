namespace Holdfast.Blocks.Scsi.Reservations;

internal enum ReservationType
{
    None = 0,
    WriteExclusive = 1,
    ExclusiveAccess = 3,
    WriteExclusiveRegistrantsOnly = 5,
    ExclusiveAccessRegistrantsOnly = 6,
    WriteExclusiveAllRegistrants = 7,
    ExclusiveAccessAllRegistrants = 8,
}

internal sealed record Registration(string Port, ulong Key);

/// <summary>The persistent reservations of a logical unit (SPC-4, 5.13).</summary>
/// <param name="Holder">The holder's port; null without a reservation and for the all-registrants types.</param>
internal sealed record ReservationState(
    uint Generation,
    IReadOnlyList<Registration> Registrations,
    ReservationType Type,
    string? Holder
)
{
    public static ReservationState Empty { get; } = new(0, [], ReservationType.None, null);

    public bool IsHeldByAll => Type >= ReservationType.WriteExclusiveAllRegistrants;

    public bool AdmitsRegistrants => Type >= ReservationType.WriteExclusiveRegistrantsOnly;

    public bool IsConsistent =>
        Enum.IsDefined(Type)
        && Registrations.All(registration => registration is { Key: not 0 })
        && Registrations.DistinctBy(registration => registration.Port).Count() == Registrations.Count
        && (
            Type == ReservationType.None ? Holder is null
            : IsHeldByAll ? Holder is null && Registrations.Count > 0
            : KeyOf(Holder) != 0
        );

    /// <summary>Returns 0, which no registration has, for a port that is not registered.</summary>
    public ulong KeyOf(string? port)
    {
        for (var i = 0; i < Registrations.Count; i++)
        {
            if (Registrations[i].Port == port)
                return Registrations[i].Key;
        }

        return 0;
    }

    public bool IsHolder(string port) => IsHeldByAll ? KeyOf(port) != 0 : Holder == port;

    public IEnumerable<string> ListHolders() => Registrations.Select(one => one.Port).Where(IsHolder);

    public bool Allows(string port, bool isWrite)
    {
        if (Type == ReservationType.None || Holder == port || (AdmitsRegistrants && KeyOf(port) != 0))
            return true;
        return !isWrite
            && Type
                is ReservationType.WriteExclusive
                    or ReservationType.WriteExclusiveRegistrantsOnly
                    or ReservationType.WriteExclusiveAllRegistrants;
    }

    public ReservationState ReservedBy(string port, ReservationType type) =>
        this with
        {
            Type = type,
            Holder = type >= ReservationType.WriteExclusiveAllRegistrants ? null : port,
        };

    public ReservationState Released() => this with { Type = ReservationType.None, Holder = null };

    /// <summary>Replaces the registrations. The reservation ends with the registration of its last holder.</summary>
    public ReservationState WithRegistrations(IEnumerable<Registration> registrations)
    {
        var next = this with { Generation = Generation + 1, Registrations = [.. registrations] };
        return next.Registrations.Any(registration => next.IsHolder(registration.Port)) ? next : next.Released();
    }
}
