namespace Holdfast.Blocks.Scsi.Reservations;

internal sealed record SavedReservations(
    int Version,
    uint Generation,
    IReadOnlyList<Registration> Registrations,
    ReservationType Type,
    string? Holder
)
{
    public ReservationState ToState() => new(Generation, Registrations, Type, Holder);
}

/// <summary>The file that holds a logical unit's persistent reservations.</summary>
internal sealed class ReservationFile(string path)
{
    private const string Hint = "Restore the file. If you delete it, fenced initiators can write again.";

    public static ReservationFile Of(string statePath, int lun) =>
        new(Path.Join(statePath, $"lun-{lun}.reservations.json"));

    public ReservationState Load() =>
        TargetStateFile
            .Load(path, TargetStateJson.Default.SavedReservations, saved => saved.ToState().IsConsistent, Hint)
            ?.ToState()
        ?? ReservationState.Empty;

    public void Save(ReservationState state) =>
        TargetStateFile.Save(
            path,
            new(TargetStateFile.NewestVersion, state.Generation, state.Registrations, state.Type, state.Holder),
            TargetStateJson.Default.SavedReservations
        );
}
