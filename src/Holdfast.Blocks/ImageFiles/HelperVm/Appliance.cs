using System.Runtime.InteropServices;
using Holdfast.Linux.Processes;
using Holdfast.Linux.Qemu;
using Holdfast.Vault.Trees;
using static Holdfast.Blocks.ImageFiles.HelperVm.NativeStrings;

namespace Holdfast.Blocks.ImageFiles.HelperVm;

/// <summary>The virtual machine of libguestfs. Every call blocks, and fails with <see cref="HelperException"/>.</summary>
/// <remarks>Paths are below <see cref="Root"/> of the VM, which they cannot leave. Its answers are untrusted.</remarks>
internal sealed unsafe class Appliance : IDisposable
{
    public const string Root = "/sysroot";

    private const int Memory = 768;
    private const int MemoryForLuks = 2048; // Argon2 takes up to 1 GiB.
    private const string Nobody = "65534:65534";

    private readonly nint _handle = Guestfs.Create(Guestfs.NoCloseOnExit);

    public Appliance() => Guestfs.SetErrorHandler(_handle, 0, 0);

    public bool IsRunning => Guestfs.IsReady(_handle) == 1;

    /// <summary>Returns why this machine cannot run it and what to do, or null.</summary>
    public static (string Cause, string Remedy)? FindObstacle()
    {
        if (!NativeLibrary.TryLoad(Guestfs.Library, out _))
            return ("libguestfs is not installed", "Install the package guestfish.");
        using var appliance = new Appliance();
        if (!File.Exists(appliance.Hypervisor))
            return ("qemu is not installed", "Install the package qemu-system-x86.");
        var isConfigured = Environment.GetEnvironmentVariable("LIBGUESTFS_PATH")
            ?? Environment.GetEnvironmentVariable("SUPERMIN_KERNEL");
        return isConfigured is not null || Kernels().Any(CanRead)
            ? null
            : ("libguestfs finds no readable kernel in /boot", "Install a kernel package, or make its file readable.");
    }

    public static string Quote(string text) => $"'{text.Replace("'", "'\\''", StringComparison.Ordinal)}'";

    /// <summary>Boots it without a network. What it writes to the disks goes to files in a directory.</summary>
    public void Launch(IEnumerable<(string Socket, int SectorSize)> disks, bool opensLuks, string scratch)
    {
        Check(Guestfs.SetBackend(_handle, "direct"));
        Check(Guestfs.SetNetwork(_handle, 0));
        Check(Guestfs.SetAutosync(_handle, 0));
        Check(Guestfs.SetTemporaryDirectory(_handle, scratch));
        Check(Guestfs.SetMemory(_handle, opensLuks ? MemoryForLuks : Memory));
        Check(Guestfs.SetProcessors(_handle, Math.Min(2, Environment.ProcessorCount)));
        Check(Guestfs.SetKernelArguments(_handle, "mitigations=off")); // All its processes are root anyway.
        if (Kvm.FindObstacle() is not null)
            Check(Guestfs.SetBackendSetting(_handle, "force_tcg", "1"));
        // Vector instructions of 256 bits are slower than plain ones under emulation.
        if (Kvm.FindObstacle() is not null && RuntimeInformation.OSArchitecture == Architecture.X64)
            Check(Guestfs.AddQemuOption(_handle, "-cpu", "Westmere"));
        Confine();
        foreach (var (socket, sectorSize) in disks)
        {
            using var texts = new NativeStrings(["raw", "nbd", $"unix:{socket}"]);
            var options = new Guestfs.DriveOptions
            {
                Fields = Guestfs.DriveOptions.UsedFields,
                ReadOnly = 1,
                Format = (byte*)texts.Pointer[0],
                Protocol = (byte*)texts.Pointer[1],
                Servers = texts.Pointer + 2,
                BlockSize = sectorSize,
            };
            Check(Guestfs.AddDrive(_handle, "", options));
        }

        Check(Guestfs.Launch(_handle));
    }

    /// <summary>Runs a script with the VM's own programs, and returns its output and errors.</summary>
    public string Run(string script)
    {
        using var arguments = new NativeStrings([script]);
        return Take(Check(Guestfs.Debug(_handle, "sh", arguments.Pointer)));
    }

    public void Write(string path, byte[] content) =>
        Check(Guestfs.Write(_handle, Encode(path), content, (nuint)content.Length));

    public byte[] Read(string path, long offset, int count) =>
        Take(Check(Guestfs.Read(_handle, Encode(path), count, offset, out var length)), length);

    public List<string> List(string directory) => Take(Check(Guestfs.List(_handle, Encode(directory))));

    /// <summary>Returns the status of each name. Its inode is -1 if it cannot be read.</summary>
    public Guestfs.Status[] Stat(string directory, IReadOnlyList<string> names)
    {
        using var list = new NativeStrings(names);
        var result = Check(Guestfs.StatAll(_handle, Encode(directory), list.Pointer));
        var statuses = new ReadOnlySpan<Guestfs.Status>(result->First, (int)result->Count).ToArray();
        Guestfs.Free(result);
        return RequireOneEach(statuses, names);
    }

    /// <summary>Returns the target of each link; empty if it cannot be read.</summary>
    public string[] ReadLinks(string directory, IReadOnlyList<string> names)
    {
        using var list = new NativeStrings(names);
        var result = Guestfs.ReadLinks(_handle, Encode(directory), list.Pointer);
        return RequireOneEach<string>([.. Take(Check(result))], names);
    }

    public List<ExtendedAttribute>[] ListAttributes(string directory, IReadOnlyList<string> names)
    {
        using var list = new NativeStrings(names);
        var result = Check(Guestfs.ListAttributes(_handle, Encode(directory), list.Pointer));
        List<List<ExtendedAttribute>> files = [];
        foreach (var attribute in new ReadOnlySpan<Guestfs.Attribute>(result->First, (int)result->Count))
        {
            // An entry without a name begins the next file.
            if (Decode(attribute.Name) is not { Length: > 0 } name)
                files.Add([]);
            else
                files
                    .LastOrDefault()
                    ?.Add(new(name, new ReadOnlySpan<byte>(attribute.Value, (int)attribute.Length).ToArray()));
        }

        Guestfs.Free(result);
        return RequireOneEach(files.ToArray(), names);
    }

    /// <summary>Returns a value of a top-level key of a Windows registry hive, or null.</summary>
    public byte[]? ReadRegistry(string hive, string key, string name)
    {
        var noOptions = stackalloc long[4];
        Check(Guestfs.OpenHive(_handle, Encode(hive), noOptions));
        return
            Guestfs.HiveChild(_handle, Guestfs.HiveRoot(_handle), key) is > 0 and var node
            && Guestfs.HiveValue(_handle, node, name) is > 0 and var value
            ? Take(Check(Guestfs.ReadHiveValue(_handle, value, out var length)), length)
            : null;
    }

    public void Dispose() => Guestfs.Close(_handle);

    private string Hypervisor => Take(Check(Guestfs.GetHypervisor(_handle)));

    private static IEnumerable<string> Kernels() =>
        [
            .. Directory.Exists("/boot") ? Directory.GetFiles("/boot", "vmlinu?-*") : [],
            .. Directory.Exists("/lib/modules")
                ? Directory.GetDirectories("/lib/modules").Select(one => $"{one}/vmlinuz")
                : [],
        ];

    private static bool CanRead(string path)
    {
        try
        {
            File.OpenHandle(path).Dispose();
            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private static T[] RequireOneEach<T>(T[] answers, IReadOnlyList<string> names) =>
        answers.Length == names.Count ? answers : throw new HelperException("the helper VM gave a malformed answer");

    // A guest that takes over the VM's kernel meets a qemu that is not root and can start no program.
    private void Confine()
    {
        Check(Guestfs.AddQemuOption(_handle, "-sandbox", "on,obsolete=deny,spawn=deny,resourcecontrol=deny"));
        if (!Environment.IsPrivilegedProcess)
            return;
        var help = ProcessRunner.RunAsync(new(Hypervisor, ["-help"]), default).GetAwaiter().GetResult().Output;
        var (option, value) = help.Contains("-runas", StringComparison.Ordinal)
            ? ("-runas", Nobody)
            : ("-run-with", $"user={Nobody}");
        Check(Guestfs.AddQemuOption(_handle, option, value));
    }

    private void Check(int result)
    {
        if (result < 0)
            throw LastError();
    }

    private T* Check<T>(T* result)
        where T : unmanaged => result is null ? throw LastError() : result;

    // The library's own message repeats the path inside the VM.
    private HelperException LastError() =>
        new(
            IsRunning && Guestfs.LastErrno(_handle) is > 0 and var errno ? Marshal.GetPInvokeErrorMessage(errno)
            : Guestfs.LastError(_handle) is var text && text is not null
                ? ByteText.ToPrintable(Decode(text).Split('\n')[0])
            : "libguestfs failed"
        );
}
