using Holdfast.Linux.Files;
using Holdfast.Linux.Native;
using Holdfast.Protection.Restores;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Trees;

namespace Holdfast.Blocks.Hydration;

/// <summary>One directory of an instant restore while nothing is mounted on it. Every step can be repeated.</summary>
/// <param name="id">The recovery's ID, which marks the hidden directory as its own.</param>
internal sealed class TargetDirectory(string path, string id)
{
    private const string Hidden = UnfinishedRestore.DirectoryName;
    private const string Trash = Hidden + ".deleted";
    private const string LostAndFound = "lost+found";
    private const uint NoReplace = 1;
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private static readonly LinuxPath Here = LinuxPath.Of("");

    public string Path => path;

    public string FilesPath => $"{path}/{Hidden}/files";

    public string LinksPath => $"{path}/{Hidden}/links-{id}";

    public bool IsClaimed => Directory.Exists(LinksPath);

    /// <summary>An empty directory with the owner, mode and attributes that the target had.</summary>
    private string OriginalPath => $"{path}/{Hidden}/original";

    /// <summary>Returns an entry that makes a directory unfit for a new restore, or null.</summary>
    public static string? FindEntry(string path, bool allowHidden)
    {
        if (!System.IO.Path.Exists(path))
            return null;
        using var root = TargetRoot.Open(path);
        return root.List(Here).Find(name => name is not (LostAndFound or Trash) && !(allowHidden && name == Hidden));
    }

    /// <summary>Returns the entries of a target that was opened before it was mounted on.</summary>
    public static List<string> ListBare(Descriptor target)
    {
        _ = LibC.lseek(target.Number, 0, 0);
        return [.. DirectoryListing.Read(target).Where(name => name is not (LostAndFound or Trash or Hidden))];
    }

    /// <summary>Whoever could write the hidden directory could make root move and delete files elsewhere.</summary>
    public static void RequireTrusted(string path)
    {
        using var root = TargetRoot.Open(path);
        const uint GroupAndOthers = 0b111_111;
        if (root.TryStat(LinuxPath.Of(Hidden)) is not { } stat)
            return;
        if (stat.Type != NodeType.Directory)
            throw HydrationErrors.Damaged($"{path}/{Hidden}", "is not a directory");
        if (stat.Uid != LibC.geteuid() || (stat.Mode & GroupAndOthers) != 0)
            throw HydrationErrors.Untrusted($"{path}/{Hidden}");
    }

    public static void EmptyTrash(string path)
    {
        using var root = TargetRoot.Open(path);
        root.RemoveAll(Here, Trash);
    }

    /// <summary>Creates an empty backing directory, and closes the target to everybody but root.</summary>
    public void Claim()
    {
        Directory.CreateDirectory($"{path}/{Hidden}", OwnerOnly);
        RequireTrusted(path);
        using var root = TargetRoot.Open(path);
        Directory.CreateDirectory(LinksPath);
        if (!Directory.Exists(OriginalPath))
        {
            CopyMetadata(path, Directory.CreateDirectory(OriginalPath + ".new").FullName);
            Directory.Move(OriginalPath + ".new", OriginalPath);
        }

        if (LibC.chown(path, LibC.geteuid(), LibC.getegid()) != 0)
            throw LinuxError.Last("chown");
        File.SetUnixFileMode(path, OwnerOnly);
        root.RemoveAll(LinuxPath.Of(Hidden), "files");
        var links = LinuxPath.Of($"{Hidden}/links-{id}");
        root.List(links).ForEach(name => root.Remove(links, name));
        CopyMetadata(OriginalPath, Directory.CreateDirectory(FilesPath).FullName);
    }

    /// <summary>Returns the entries of the target itself, which a mount would hide.</summary>
    public List<string> ListBare()
    {
        using var directory = Descriptor.OpenToRead(LinuxPath.Of(path), directory: true);
        return ListBare(directory);
    }

    /// <exception cref="HoldfastException"><c>restore.move-blocked</c>.</exception>
    public void RequireRoom()
    {
        using var root = TargetRoot.Open(path);
        var blocked = root.List(LinuxPath.Of($"{Hidden}/files")).FindAll(IsTaken);
        if (blocked.Count > 0)
            throw HydrationErrors.MoveBlocked(path, blocked);

        // A rename replaces a directory only if it is empty.
        bool IsTaken(string name) =>
            root.TryStat(Here.Child(name)) is { } stat
            && (name != LostAndFound || stat.Type != NodeType.Directory || root.List(Here.Child(name)).Count > 0);
    }

    /// <summary>Moves all hydrated files into the target, or none. It stays closed until all are there.</summary>
    public void MoveIn()
    {
        using var root = TargetRoot.Open(path);
        using var from = root.Open(LinuxPath.Of($"{Hidden}/files"), LibC.ReadOnly | LibC.Directory);
        using var to = root.Open(Here, LibC.ReadOnly | LibC.Directory);
        List<string> moved = [];
        foreach (var name in DirectoryListing.Read(from))
        {
            var mayReplace = name == LostAndFound && root.TryStat(Here.Child(name))?.Type == NodeType.Directory;
            if (TryMove(from, to, name, mayReplace))
            {
                moved.Add(name);
                continue;
            }

            var error = LinuxError.Last("rename");
            moved.ForEach(other => TryMove(to, from, other, mayReplace: false));
            throw error.Number is Errno.Exists or Errno.NotEmpty ? HydrationErrors.MoveBlocked(path, [name]) : error;
        }

        if (root.Sync() is { } failure)
            throw new IOException(failure);
        CopyMetadata(FilesPath, path);
        DurableFolder.Sync(path);
    }

    /// <summary>Gives the target its original owner and mode again.</summary>
    public void Reopen()
    {
        if (Directory.Exists(OriginalPath))
            CopyMetadata(OriginalPath, path);
    }

    /// <summary>Undoes <see cref="Claim"/>, except that the hidden directory stays.</summary>
    public void Release()
    {
        Reopen();
        using var root = TargetRoot.Open(path);
        foreach (var name in (string[])["files", $"links-{id}", "original", "original.new"])
            root.RemoveAll(LinuxPath.Of(Hidden), name);
    }

    /// <summary>Deletes the hidden directory. It is renamed first, so that no start finds a part of it.</summary>
    public void RemoveHidden()
    {
        EmptyTrash(path);
        Directory.Move($"{path}/{Hidden}", $"{path}/{Trash}");
        DurableFolder.Sync(path);
        EmptyTrash(path);
    }

    private static unsafe bool TryMove(Descriptor from, Descriptor to, string name, bool mayReplace)
    {
        fixed (byte* entry = LinuxPath.Of(name).Terminated)
            return LibC.renameat2(from.Number, entry, to.Number, entry, mayReplace ? 0 : NoReplace) == 0;
    }

    private static void CopyMetadata(string from, string to)
    {
        using var source = Descriptor.OpenToRead(LinuxPath.Of(from), directory: true);
        using var destination = Descriptor.OpenToRead(LinuxPath.Of(to), directory: true);
        var stat = FileStat.Of(source);
        var node = new Node
        {
            Name = "",
            Type = NodeType.Directory,
            Mode = NodeMode.FromLinux(stat.Mode),
            Uid = stat.Uid,
            Gid = stat.Gid,
            AccessedAt = new(stat.Accessed.Seconds, stat.Accessed.Nanoseconds, 0),
            ModifiedAt = new(stat.Modified.Seconds, stat.Modified.Nanoseconds, 0),
            ExtendedAttributes = [.. ExtendedAttributes.Of(source)],
        };
        if (MetadataWriter.Apply(destination, isPathOnly: false, node, existed: true, getsAccessList: false) is { } why)
            throw new IOException($"{to}: {why}");
    }
}
