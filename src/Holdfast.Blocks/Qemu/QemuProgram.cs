using Holdfast.Linux.Processes;

namespace Holdfast.Blocks.Qemu;

/// <summary>One of QEMU's programs, and the packages that have it on Debian and Ubuntu.</summary>
public sealed record QemuProgram(string Name, string Package)
{
    public static QemuProgram StorageDaemon { get; } = new("qemu-storage-daemon", "qemu-system-common qemu-utils");

    public static QemuProgram Image { get; } = new("qemu-img", "qemu-utils");

    /// <summary>Returns the program's path.</summary>
    /// <exception cref="HoldfastException"><c>qemu.missing</c>.</exception>
    public string Locate() =>
        (Environment.GetEnvironmentVariable("PATH") ?? ProcessSpec.SystemPath)
            .Split(':')
            .Where(Path.IsPathRooted)
            .Select(directory => Path.Join(directory, Name))
            .FirstOrDefault(File.Exists)
        ?? throw new HoldfastException(
            ErrorKind.NotFound,
            "qemu.missing",
            $"The program {Name} is not installed.",
            $"Install it: apt install {Package}"
        );

    /// <summary>Starts it so that it dies with this process, and without the credentials in our environment.</summary>
    internal ChildProcess Start(IEnumerable<string> arguments) =>
        ChildProcess.StartTethered(
            new(Locate(), arguments)
            {
                InheritEnvironment = false,
                Environment = new Dictionary<string, string?>
                {
                    ["PATH"] = ProcessSpec.SystemPath,
                    ["TMPDIR"] = Environment.GetEnvironmentVariable("TMPDIR"),
                },
            }
        );
}
