using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Model;
using Holdfast.Sync.Scanning;

namespace Holdfast.Sync.Endpoints;

/// <summary>
/// A file server gives a file the ACL of the directory in which it is created, and a rename does not change it. So on
/// a share, a new file or directory is created empty in its real directory, and then moved to the staging area.
/// </summary>
internal sealed class AclInheritance(Replica replica)
{
    private readonly Dictionary<SyncPath, Location> _stagedDirectories = [];

    public void Create(SyncEntry entry, Location staged)
    {
        // Under the lock, no scan records the temporary name. An exception there would close the replica.
        var failure = replica.Read(_ =>
        {
            try
            {
                CreateInParent(entry, staged);
                return null;
            }
            catch (LinuxError error)
            {
                return error;
            }
        });
        if (failure is not null)
            throw failure;
        if (entry.Kind == EntryKind.Directory)
            _stagedDirectories[entry.Path] = staged;
    }

    // POSIX ACLs come from the source alone. Only NFSv3 shows them.
    private static unsafe void RemovePosixAcls(Descriptor file)
    {
        fixed (
            byte* access = "system.posix_acl_access\0"u8,
                inherited = "system.posix_acl_default\0"u8
        )
        {
            _ = LibC.fremovexattr(file.Number, access);
            _ = LibC.fremovexattr(file.Number, inherited);
        }
    }

    private void CreateInParent(SyncEntry entry, Location staged)
    {
        using var existing = replica.Root.TryOpenDirectory(entry.Path.Parent);
        if (existing is null && _stagedDirectories.TryGetValue(entry.Path.Parent, out var stagedParent))
        {
            using var directory = stagedParent.OpenDirectory();
            CreateIn(directory, entry.Kind, staged);
            return;
        }

        using var parent = new WritableDirectory(replica.Root, entry.Path.Parent);
        CreateIn(parent.Directory, entry.Kind, staged);
    }

    private void CreateIn(Descriptor directory, EntryKind kind, Location staged)
    {
        var modified = DiskStat.Of(directory).Identity.Modified;

        // The name is fixed, so that the next attempt removes what a crash left.
        var temporary = new Location(directory, $"{OwnDirectory.Top}-new-{replica.SyncId}");
        if (temporary.TryStat() is { Kind: EntryKind.Directory } or { Identity.Size: 0 })
            temporary.Discard();
        if (kind == EntryKind.Directory && !temporary.TryCreateDirectory(OwnDirectory.DirectoryMode))
            throw new LinuxError(Errno.Exists, "mkdir");
        using (
            var created =
                kind == EntryKind.Directory
                    ? temporary.OpenDirectory()
                    : temporary.Open(LibC.WriteOnly | LibC.Create | LibC.Exclusive, OwnDirectory.FileMode)
        )
            RemovePosixAcls(created);
        try
        {
            temporary.MoveToUnused(staged);
        }
        catch (LinuxError)
        {
            temporary.Discard();
            throw;
        }
        finally
        {
            new Location(directory, "."u8).TrySetModified(modified);
        }
    }
}
