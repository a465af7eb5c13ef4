using System.Runtime.InteropServices;

namespace Holdfast.Blocks.ImageFiles.HelperVm;

/// <summary>The part of libguestfs that is used; see guestfs(3). Its ABI is stable.</summary>
internal static unsafe partial class Guestfs
{
    public const string Library = "libguestfs.so.0";
    public const uint NoCloseOnExit = 2;

    [LibraryImport(Library, EntryPoint = "guestfs_create_flags")]
    public static partial nint Create(uint flags);

    [LibraryImport(Library, EntryPoint = "guestfs_close")]
    public static partial void Close(nint handle);

    [LibraryImport(Library, EntryPoint = "guestfs_set_error_handler")]
    public static partial void SetErrorHandler(nint handle, nint callback, nint opaque);

    [LibraryImport(Library, EntryPoint = "guestfs_last_error")]
    public static partial byte* LastError(nint handle);

    [LibraryImport(Library, EntryPoint = "guestfs_last_errno")]
    public static partial int LastErrno(nint handle);

    [LibraryImport(Library, EntryPoint = "guestfs_is_ready")]
    public static partial int IsReady(nint handle);

    [LibraryImport(Library, EntryPoint = "guestfs_get_hv")]
    public static partial byte* GetHypervisor(nint handle);

    [LibraryImport(Library, EntryPoint = "guestfs_set_backend", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int SetBackend(nint handle, string backend);

    [LibraryImport(Library, EntryPoint = "guestfs_set_backend_setting", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int SetBackendSetting(nint handle, string name, string value);

    [LibraryImport(Library, EntryPoint = "guestfs_set_tmpdir", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int SetTemporaryDirectory(nint handle, string path);

    [LibraryImport(Library, EntryPoint = "guestfs_set_append", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int SetKernelArguments(nint handle, string arguments);

    [LibraryImport(Library, EntryPoint = "guestfs_config", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int AddQemuOption(nint handle, string name, string value);

    [LibraryImport(Library, EntryPoint = "guestfs_set_memsize")]
    public static partial int SetMemory(nint handle, int mebibytes);

    [LibraryImport(Library, EntryPoint = "guestfs_set_smp")]
    public static partial int SetProcessors(nint handle, int count);

    [LibraryImport(Library, EntryPoint = "guestfs_set_network")]
    public static partial int SetNetwork(nint handle, int isOn);

    [LibraryImport(Library, EntryPoint = "guestfs_set_autosync")]
    public static partial int SetAutosync(nint handle, int isOn);

    [LibraryImport(Library, EntryPoint = "guestfs_add_drive_opts_argv", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int AddDrive(nint handle, string name, in DriveOptions options);

    [LibraryImport(Library, EntryPoint = "guestfs_launch")]
    public static partial int Launch(nint handle);

    [LibraryImport(Library, EntryPoint = "guestfs_debug", StringMarshalling = StringMarshalling.Utf8)]
    public static partial byte* Debug(nint handle, string command, nint* arguments);

    [LibraryImport(Library, EntryPoint = "guestfs_write")]
    public static partial int Write(nint handle, byte[] path, byte[] content, nuint length);

    [LibraryImport(Library, EntryPoint = "guestfs_pread")]
    public static partial byte* Read(nint handle, byte[] path, int count, long offset, out nuint length);

    [LibraryImport(Library, EntryPoint = "guestfs_ls")]
    public static partial nint* List(nint handle, byte[] directory);

    [LibraryImport(Library, EntryPoint = "guestfs_lstatnslist")]
    public static partial Items<Status>* StatAll(nint handle, byte[] directory, nint* names);

    [LibraryImport(Library, EntryPoint = "guestfs_free_statns_list")]
    public static partial void Free(Items<Status>* list);

    [LibraryImport(Library, EntryPoint = "guestfs_lxattrlist")]
    public static partial Items<Attribute>* ListAttributes(nint handle, byte[] directory, nint* names);

    [LibraryImport(Library, EntryPoint = "guestfs_free_xattr_list")]
    public static partial void Free(Items<Attribute>* list);

    [LibraryImport(Library, EntryPoint = "guestfs_readlinklist")]
    public static partial nint* ReadLinks(nint handle, byte[] directory, nint* names);

    [LibraryImport(Library, EntryPoint = "guestfs_hivex_open_argv")]
    public static partial int OpenHive(nint handle, byte[] path, long* options);

    [LibraryImport(Library, EntryPoint = "guestfs_hivex_root")]
    public static partial long HiveRoot(nint handle);

    [LibraryImport(Library, EntryPoint = "guestfs_hivex_node_get_child", StringMarshalling = StringMarshalling.Utf8)]
    public static partial long HiveChild(nint handle, long node, string name);

    [LibraryImport(Library, EntryPoint = "guestfs_hivex_node_get_value", StringMarshalling = StringMarshalling.Utf8)]
    public static partial long HiveValue(nint handle, long node, string name);

    [LibraryImport(Library, EntryPoint = "guestfs_hivex_value_value")]
    public static partial byte* ReadHiveValue(nint handle, long value, out nuint length);

    [StructLayout(LayoutKind.Sequential)]
    public readonly struct Items<T>
        where T : unmanaged
    {
        public readonly uint Count;
        public readonly T* First;
    }

    [StructLayout(LayoutKind.Sequential, Size = 22 * sizeof(long))]
    public readonly record struct Status(
        long Device,
        long Inode,
        long Mode,
        long Links,
        long User,
        long Group,
        long DeviceNumber,
        long Size,
        long BlockSize,
        long Blocks,
        long AccessedSeconds,
        long AccessedNanoseconds,
        long ModifiedSeconds,
        long ModifiedNanoseconds,
        long ChangedSeconds,
        long ChangedNanoseconds
    );

    [StructLayout(LayoutKind.Sequential)]
    public readonly struct Attribute
    {
        public readonly byte* Name;
        public readonly uint Length;
        public readonly byte* Value;
    }

    // struct guestfs_add_drive_opts_argv
    [StructLayout(LayoutKind.Explicit, Size = 104)]
    public struct DriveOptions
    {
        public const ulong UsedFields = (1 << 0) | (1 << 1) | (1 << 5) | (1 << 6) | (1 << 12);

        [FieldOffset(0)]
        public ulong Fields;

        [FieldOffset(8)]
        public int ReadOnly;

        [FieldOffset(16)]
        public byte* Format;

        [FieldOffset(48)]
        public byte* Protocol;

        [FieldOffset(56)]
        public nint* Servers;

        [FieldOffset(100)]
        public int BlockSize;
    }
}
