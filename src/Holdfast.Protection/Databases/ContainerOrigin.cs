namespace Holdfast.Protection.Databases;

/// <summary>What differs for a base backup of a server that ran in a container.</summary>
internal static class ContainerOrigin
{
    /// <summary>The fact with the container's name.</summary>
    public const string Fact = "container";

    public static bool Has(DatabaseSnapshot backup) => backup.Facts.Detail(Fact) is not null;

    /// <summary>A container knows its user by number. A host account with that number is unrelated.</summary>
    public static FileOwner OwnerOf(DatabaseSnapshot backup, string account, FileOwner recorded) =>
        FileOwner.OfRestored(Has(backup) ? "" : account, recorded);

    /// <summary>Runtimes keep volumes below a directory that the owner of the files cannot enter on the host.</summary>
    public static async Task<DatabaseScratch?> ScratchIfUnreachableAsync(
        DatabaseSnapshot backup,
        string directory,
        FileOwner owner,
        CancellationToken token
    ) =>
        Has(backup) && (await DatabaseProgram.TryAsync(owner, "test", ["-x", directory], token)).ExitCode != 0
            ? DatabaseScratch.Below(DatabaseEngines.DefaultScratch)
            : null;

    /// <summary>Replaces the instructions for starting a server on the host.</summary>
    public static RestoredDatabase Explain(RestoredDatabase restored, FileOwner owner) =>
        restored.Base.Facts.Detail(Fact) is not { } name
            ? restored
            : restored with
            {
                StartCommand = null,
                ConnectCommand = null,
                Notes =
                [
                    .. restored.Notes,
                    $"The source ran in container {name}. Start a container of the same image with this directory "
                        + $"as its data directory. The files belong to {owner.User}:{owner.Group}.",
                ],
            };
}
