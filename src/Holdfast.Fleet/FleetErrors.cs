namespace Holdfast.Fleet;

internal static class FleetErrors
{
    public static HoldfastException Invalid(string message) =>
        new(ErrorKind.Invalid, "fleet.invalid", message, "Nothing was changed.");

    public static HoldfastException Unauthenticated() =>
        new(
            ErrorKind.Unauthenticated,
            "fleet.unauthenticated",
            "The machine's credential is wrong or was revoked.",
            "Enroll the machine again with a new token."
        );

    public static HoldfastException TooMany(string what) =>
        new(ErrorKind.TooMany, "fleet.too-many", $"The machine sends too many {what}.", "Try again later.");

    public static HoldfastException MachineNotFound(string name) =>
        new(ErrorKind.NotFound, "fleet.machine-not-found", $"There is no fleet machine {name}.", "Check the name.");

    public static HoldfastException RunNotFound(string machine) =>
        new(ErrorKind.NotFound, "fleet.run-not-found", $"Machine {machine} has no such run.", "Check the run's ID.");

    public static HoldfastException NotEnrolled(string machine) =>
        new(
            ErrorKind.Conflict,
            "fleet.not-enrolled",
            $"Machine {machine} is revoked or has not enrolled yet.",
            "Enroll it first."
        );

    public static HoldfastException MachineDamaged(string machine) =>
        new(
            ErrorKind.Conflict,
            "fleet.machine-damaged",
            $"The fleet server cannot read its record of machine {machine}.",
            $"See 'holdfast fleet show {machine}' on a cluster node."
        );

    public static HoldfastException VaultBusy(string machine) =>
        new(
            ErrorKind.Unavailable,
            "fleet.vault-busy",
            $"The vault of {machine} is being pruned, repaired or deleted.",
            "Try again later."
        );
}
