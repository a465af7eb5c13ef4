using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Scanning;
using Holdfast.Vault.Trees;

namespace Holdfast.Sync.Endpoints;

/// <summary>Opens the private directories below <c>.holdfast</c>, never through a symlink.</summary>
internal static class OwnDirectory
{
    public const string Top = ".holdfast";
    public const uint DirectoryMode = 0b111_000_000;
    public const uint FileMode = 0b110_000_000;

    /// <summary>Creates what is missing. The last directory must belong to this account.</summary>
    public static Descriptor Ensure(Descriptor parent, params ReadOnlySpan<string> names)
    {
        var location = new Location(parent, ByteText.Encode(names[0]));
        var created = location.TryStat() is null && location.TryCreateDirectory(DirectoryMode);
        var directory = location.OpenDirectory();
        try
        {
            if (names.Length == 1)
                RequireOwner(directory);
            if (VolumeStat.Of(directory).IsNative ? IsOwn(directory) : created)
                MakePrivate(directory);
            if (VolumeStat.Of(directory).IsSmb)
                WindowsMetadataApplier.MakePrivate(directory);
            if (created)
                FileSync.Flush(parent);
            if (created && names[0] == Top && VolumeStat.Of(directory).IsSmb)
                WindowsMetadataApplier.Hide(directory);
            if (names[0] == Top)
                HideFromGit(directory);
            return names.Length == 1 ? directory : Ensure(directory, names[1..]);
        }
        catch
        {
            directory.Dispose();
            throw;
        }
        finally
        {
            if (names.Length > 1)
                directory.Dispose();
        }
    }

    /// <summary>Always true off native file systems, where the server or the mount decides the owner.</summary>
    public static bool IsOwn(Descriptor file) =>
        DiskStat.Of(file).Uid == LibC.geteuid() || !VolumeStat.Of(file).IsNative;

    /// <summary>Refuses what another account could read, or could have forged.</summary>
    public static void RequireOwner(Descriptor file)
    {
        if (!IsOwn(file))
            throw new LinuxError(Errno.AccessDenied, "open", "a part of .holdfast belongs to another account");
    }

    /// <summary>Returns null if it is missing or a symlink.</summary>
    public static Descriptor? TryOpen(Descriptor parent, string path, int flags = LibC.Directory)
    {
        try
        {
            return Descriptor.TryOpenBeneath(parent, LinuxPath.Of(path), flags);
        }
        catch (LinuxError error) when (error.Number == LinuxError.TooManyLinks)
        {
            return null;
        }
    }

    public static IEnumerable<Location> List(Descriptor directory)
    {
        using var listing = new Location(directory, "."u8).OpenDirectory();
        return DirectoryListing.Read(listing).Select(name => new Location(directory, ByteText.Encode(name)));
    }

    // Kept versions include files that were deleted on purpose, or that the project ignores.
    private static void HideFromGit(Descriptor top)
    {
        var ignore = new Location(top, ".gitignore");
        try
        {
            if (ignore.TryStat() is { Identity.Size: > 0 })
                return;
            ignore.Unlink();
            using var file = ignore.Open(LibC.WriteOnly | LibC.Create | LibC.Exclusive, FileMode);
            file.Write("*\n"u8, 0);
        }
        catch (LinuxError error) when (error.Number is Errno.Exists or Errno.NoSpace or Errno.QuotaExceeded)
        {
            // A full disk must not stop deletions. The next call tries again.
        }
    }

    // Files are staged here, and must inherit neither a default ACL nor a setgid group. A recursive chmod or setfacl
    // of the tree reaches these directories too.
    private static unsafe void MakePrivate(Descriptor directory)
    {
        fixed (byte* name = "system.posix_acl_default\0"u8)
            _ = LibC.fremovexattr(directory.Number, name);
        if (DiskStat.Of(directory).Mode != DirectoryMode)
            _ = LibC.fchmod(directory.Number, DirectoryMode);
    }
}
