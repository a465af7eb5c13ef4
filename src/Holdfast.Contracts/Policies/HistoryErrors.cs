namespace Holdfast.Contracts.Policies;

/// <summary>The errors of adopting and expiring unmanaged snapshots.</summary>
public static class HistoryErrors
{
    public static HoldfastException NotFound(string id) =>
        new(
            ErrorKind.NotFound,
            "history.not-found",
            $"There are no unmanaged snapshots with the history ID {id}.",
            "List them with 'holdfast policy unmanaged'. Nothing was changed."
        );

    public static HoldfastException Needed(string id, string database) =>
        new(
            ErrorKind.Conflict,
            "history.needed",
            $"History {id} is the log of database {database}, which still has base backups in the vault.",
            "Expire those first. Nothing was changed."
        );

    public static HoldfastException NotAdoptable(string message, string hint) =>
        new(ErrorKind.Invalid, "history.not-adoptable", message, $"{hint} Nothing was changed.");
}
