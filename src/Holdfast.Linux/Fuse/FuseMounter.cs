using System.ComponentModel;
using System.Globalization;
using System.Runtime.InteropServices;
using Holdfast.Linux.Mounts;
using Holdfast.Linux.Native;
using Holdfast.Linux.Processes;

namespace Holdfast.Linux.Fuse;

/// <summary>Attaches and detaches mounts: directly as root, and through fusermount3 as any other user.</summary>
internal static class FuseMounter
{
    public const string FileSystemType = "fuse.holdfast";

    private const string Helper = "fusermount3";

    /// <summary>Mounts, and returns the descriptor of the connection.</summary>
    public static async Task<int> MountAsync(string path, FuseOptions options)
    {
        var common = CommonOptions(options);
        if (Environment.IsPrivilegedProcess)
            return MountDirectly(path, options);

        var (ours, theirs) = CreateSocketPair();
        try
        {
            var text = $"{(options.ReadOnly ? "ro" : "rw")},subtype={options.Subtype},fsname={options.Source}{common}";
            var result = await RunAsync(Helper, ["-o", text, "--", path], theirs);
            return result.ExitCode == 0 && ReceiveDescriptor(ours) is >= 0 and var device
                ? device
                : throw new FuseMountException(
                    $"{path} cannot be mounted: {Cause(result)}.",
                    "Use a directory that you own and check your access to /dev/fuse, or run the command as root."
                );
        }
        finally
        {
            _ = LibC.close(ours);
            _ = LibC.close(theirs);
        }
    }

    /// <summary>Mounts a connection as root. Since Linux 5.15, one that is in use gets another mount.</summary>
    public static bool TryMount(string path, FuseOptions options, int device)
    {
        const ulong NoExecuteOrFollow = LibC.MS_NOEXEC | 0x100; // MS_NOSYMFOLLOW
        var flags =
            LibC.MS_NOSUID
            | LibC.MS_NODEV
            | (options.ReadOnly ? LibC.MS_RDONLY : 0)
            | (options.IsUntrusted ? NoExecuteOrFollow : 0);
        var text = KernelOptions(device) + CommonOptions(options);
        return LibC.mount(options.Source, path, $"fuse.{options.Subtype}", flags, text) == 0;
    }

    /// <summary>Writes dirty pages back, through another process. A failure is left to the programs that wrote.</summary>
    public static Task SyncAsync(string path) => RunAsync("sync", ["--file-system", "--", path]);

    /// <summary>Unmounts in another process, because the kernel waits for this one to write dirty pages.</summary>
    public static async Task UnmountAsync(string path)
    {
        var result = Environment.IsPrivilegedProcess
            ? await RunAsync("umount", ["--no-canonicalize", "--internal-only", "--", path])
            : await RunAsync(Helper, ["-u", "--", path]);
        if (result.ExitCode == 0)
            return;
        throw Cause(result).EndsWith("busy", StringComparison.Ordinal)
            ? new FuseMountException(
                $"{path} cannot be unmounted because it is in use.",
                $"Stop the programs that use it. To list them: fuser -vm {path}",
                isBusy: true
            )
            : CannotUnmount(path, Cause(result));
    }

    /// <summary>Removes a mount even if it is in use. As root, that also aborts its connection.</summary>
    public static async Task DetachAsync(string path)
    {
        if (!Environment.IsPrivilegedProcess)
        {
            if (await RunAsync(Helper, ["-u", "-z", "--", path]) is { ExitCode: not 0 } result)
                throw CannotUnmount(path, Cause(result));
        }
        else if (LibC.umount2(path, LibC.MNT_FORCE | LibC.MNT_DETACH | LibC.UMOUNT_NOFOLLOW) != 0)
        {
            throw CannotUnmount(path, Marshal.GetLastPInvokeErrorMessage());
        }
    }

    /// <summary>Creates a mount that is in no directory, and returns it with the connection's descriptor.</summary>
    public static (DetachedMount Mount, int Device) MountDetached(FuseOptions options)
    {
        var device = OpenDevice(options.Source);
        try
        {
            var text =
                $"source={options.Source},subtype={options.Subtype},{KernelOptions(device)}{CommonOptions(options)}";
            return (DetachedMount.Create("fuse", text.Split(','), options.ReadOnly), device);
        }
        catch (Win32Exception error)
        {
            _ = LibC.close(device);
            throw new FuseMountException($"{error.Message}.", "A container needs CAP_SYS_ADMIN.");
        }
    }

    private static string CommonOptions(FuseOptions options) =>
        (options.AllowOther ? ",allow_other" : "") + (options.CheckPermissions ? ",default_permissions" : "");

    private static string KernelOptions(int device) =>
        $"fd={device},rootmode=40000,user_id={LibC.geteuid()},group_id={LibC.getegid()}";

    private static int OpenDevice(string what) =>
        LibC.open("/dev/fuse", LibC.ReadWrite | LibC.CloseOnExec) is >= 0 and var device
            ? device
            : throw new FuseMountException(
                $"{what} cannot be mounted: /dev/fuse: {Marshal.GetLastPInvokeErrorMessage()}.",
                "Run 'modprobe fuse'. A container needs the device /dev/fuse and CAP_SYS_ADMIN."
            );

    private static int MountDirectly(string path, FuseOptions options)
    {
        var device = OpenDevice(path);
        if (TryMount(path, options, device))
            return device;

        var cause = Marshal.GetLastPInvokeErrorMessage();
        _ = LibC.close(device);
        throw new FuseMountException(
            $"{path} cannot be mounted: {cause}.",
            "Check that it is a directory. A container needs CAP_SYS_ADMIN."
        );
    }

    private static async Task<ProcessResult> RunAsync(string program, string[] arguments, int? socket = null)
    {
        var environment = new Dictionary<string, string?>
        {
            ["LC_ALL"] = "C",
            ["_FUSE_COMMFD"] = socket?.ToString(CultureInfo.InvariantCulture),
        };
        try
        {
            return await ProcessRunner.RunAsync(new(program, arguments) { Environment = environment }, default);
        }
        catch (Win32Exception error)
        {
            throw new FuseMountException(
                $"{program} cannot be started: {Marshal.GetPInvokeErrorMessage(error.NativeErrorCode)}.",
                $"Install the package {(program == Helper ? "fuse3" : "mount")}."
            );
        }
    }

    private static string Cause(ProcessResult result) => result.Errors.Trim().TrimEnd('.');

    private static FuseMountException CannotUnmount(string path, string cause) =>
        new($"{path} cannot be unmounted: {cause}.", $"As root, run: umount --lazy {path}");

    private static unsafe (int Ours, int Theirs) CreateSocketPair()
    {
        const int Unix = 1;
        const int Stream = 1;
        const int SetDescriptorFlags = 2;
        var pair = stackalloc int[2];
        if (LibC.socketpair(Unix, Stream | LibC.CloseOnExec, 0, pair) != 0)
            throw Errno.Failure("socketpair");
        _ = LibC.fcntl(pair[1], SetDescriptorFlags, 0); // The helper inherits its end.
        return (pair[0], pair[1]);
    }

    private static unsafe int ReceiveDescriptor(int socket)
    {
        const int DontWaitAndCloseOnExec = 0x40 | 0x40000000;
        byte ignored;
        var vector = new LibC.IoVector(&ignored, 1);
        var control = stackalloc int[6]; // struct cmsghdr, then the descriptor.
        var message = new LibC.MessageHeader
        {
            Vectors = &vector,
            VectorCount = 1,
            Control = control,
            ControlLength = 24,
        };
        return LibC.recvmsg(socket, &message, DontWaitAndCloseOnExec) > 0 && message.ControlLength > 16
            ? control[4]
            : -1;
    }
}
