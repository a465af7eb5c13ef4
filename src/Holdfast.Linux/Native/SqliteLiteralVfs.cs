using System.Runtime.InteropServices;

namespace Holdfast.Linux.Native;

/// <summary>
/// SQLite's VFS <c>unix-excl</c> without path resolution. SQLite would turn <c>/proc/self/fd/N/name</c> into an ordinary
/// path, which whoever owns one of its directories can redirect before the database or its log is opened.
/// </summary>
/// <remarks>That VFS takes one write lock and keeps it. The default upgrades a read lock, which SMB refuses.</remarks>
public static unsafe class SqliteLiteralVfs
{
    private const int CannotOpen = 14;

    private static readonly Lazy<string> Registered = new(Register);

    private static Vfs* s_exclusive;

    /// <summary>Gets the name to pass to <c>sqlite3_open_v2</c>, together with an absolute path.</summary>
    public static string Name => Registered.Value;

    private static string Register()
    {
        const string VfsName = "holdfast-literal";
        var library = SqliteLibrary.Handle;
        var find = (delegate* unmanaged<byte*, Vfs*>)NativeLibrary.GetExport(library, "sqlite3_vfs_find");
        var register = (delegate* unmanaged<Vfs*, int, int>)NativeLibrary.GetExport(library, "sqlite3_vfs_register");

        // SQLite uses the structure until the process ends.
        var vfs = (Vfs*)NativeMemory.Alloc((nuint)sizeof(Vfs));
        fixed (byte* name = "unix-excl\0"u8)
            s_exclusive = find(name);
        *vfs = *s_exclusive;
        vfs->Open = &OpenFile;
        vfs->Version = Math.Min(vfs->Version, 3);
        vfs->Name = Marshal.StringToCoTaskMemUTF8(VfsName);
        vfs->FullPathname = &CopyPath;
        _ = register(vfs, 0); // After a failure, an open reports the unknown name.
        return VfsName;
    }

    // SQLite chooses the locking by the name of the VFS that it is given.
    [UnmanagedCallersOnly]
    private static int OpenFile(Vfs* _, byte* path, void* file, int flags, int* openedFlags) =>
        s_exclusive->Open(s_exclusive, path, file, flags, openedFlags);

    [UnmanagedCallersOnly]
    private static int CopyPath(Vfs* _, byte* path, int capacity, byte* result)
    {
        var length = MemoryMarshal.CreateReadOnlySpanFromNullTerminated(path).Length + 1;
        return new Span<byte>(path, length).TryCopyTo(new(result, capacity)) ? 0 : CannotOpen;
    }

    // Version 3 of sqlite3_vfs.
    [StructLayout(LayoutKind.Explicit, Size = 168)]
    private struct Vfs
    {
        [FieldOffset(0)]
        public int Version;

        [FieldOffset(24)]
        public nint Name;

        [FieldOffset(40)]
        public delegate* unmanaged<Vfs*, byte*, void*, int, int*, int> Open;

        [FieldOffset(64)]
        public delegate* unmanaged<Vfs*, byte*, int, byte*, int> FullPathname;
    }
}
