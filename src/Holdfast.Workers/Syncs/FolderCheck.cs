using Holdfast.Protection.Reporting;
using Holdfast.Sync.Model;
using Holdfast.Sync.Remote;

namespace Holdfast.Workers.Syncs;

/// <summary>Refuses a folder that a command cannot use, before anything is written on either side.</summary>
internal sealed record FolderCheck(bool MustExist, bool MustBeWritable)
{
    /// <summary>Gets whether a real run would have created the parent by now.</summary>
    public bool MayLackParent { get; init; }

    public void Verify(SyncLocation location, EndpointDescription found)
    {
        var (name, account) = (SyncFolder.NameOf(location), NameText.ForPeople(found.Account));
        if (!found.Exists && MustExist)
            throw NotFound($"There is no directory {name}.");

        // The lineage has one entry for each ancestor that exists, and the path has a slash for each.
        if (!found.Exists && !MayLackParent && found.Lineage.Count < found.Root.AsSpan().Count('/'))
            throw NotFound($"Cannot create {name}, because its parent directory does not exist.");

        if (found.IsFile)
            throw NotADirectory($"{name} is not a directory.");

        // An older server does not tell a file from an unreadable directory.
        if (found is { Exists: true, CanRead: false })
        {
            throw location.Host is null
                ? Denied($"{account} cannot read {name}.", "Check its owner and mode, or use another account.")
                : NotADirectory($"{name} is not a directory, or {account} cannot read it.");
        }

        if (MustBeWritable && !found.CanWrite)
        {
            throw Denied(
                $"{account} cannot {(found.Exists ? "write to" : "create")} {name}.",
                "Check the path, its permissions, and that its file system is not read-only."
            );
        }
    }

    public static HoldfastException NotADirectory(string message) =>
        new(
            ErrorKind.Invalid,
            "sync.not-a-directory",
            message,
            "Name the directory that contains the file. Only a one-way SOURCE can be a file."
        );

    private static HoldfastException NotFound(string message) =>
        new(
            ErrorKind.NotFound,
            "sync.folder-not-found",
            message,
            "Check the path, and that its file system is mounted."
        );

    private static HoldfastException Denied(string message, string hint) =>
        new(ErrorKind.Forbidden, "sync.permission-denied", message, hint);
}
