using System.ComponentModel;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Leash.Protocol;

namespace Holdfast.Agent.Resources.Drbd;

/// <summary>Loads the kernel module, and sets the program that it calls for its handlers.</summary>
internal sealed class DrbdModule(string stateDirectory, string runDirectory, TimeProvider time)
{
    private const string HelperParameter = "/sys/module/drbd/parameters/usermode_helper";
    private const int MaxHelperPath = 79;

    /// <summary>A link to <see cref="Devices"/>, by which the helper finds it.</summary>
    private const string DevicesLink = "/dev/drbd/holdfast.run";

    // Beside the program, because /run and /var may be mounted with noexec.
    private static readonly string Helper = Path.Join(AppContext.BaseDirectory, "drbd-helper");
    private static readonly TimeSpan CommandLimit = TimeSpan.FromSeconds(100);

    private readonly Lock _gate = new();

    /// <summary>Gets the directory that has a subdirectory for each device that Holdfast has configured.</summary>
    public string Devices { get; } = ReplicatedMounts.DevicesIn(runDirectory);

    /// <summary>Gets a directory for notes that must outlast a reboot.</summary>
    public string StateDirectory => stateDirectory;

    public static HoldfastException Failure(string message, string? hint = null) =>
        new(ErrorKind.Conflict, "disk.drbd", message, hint ?? "See the kernel log on that node.");

    public static bool IsDeviceError(Exception error) =>
        error is IOException or UnauthorizedAccessException or Win32Exception
        || error is HoldfastException { Code: "disk.drbd" or "disk.not-found" or "disk.unreadable" or "secret.sealed" };

    /// <exception cref="HoldfastException">Code <c>disk.drbd</c>.</exception>
    public async Task LoadAsync(CancellationToken cancellationToken)
    {
        if (CommandCheck.FindProgram("drbdsetup") is null)
            throw Failure("drbdsetup is not installed.", "Install drbd-utils.");
        if (!File.Exists(HelperParameter))
            await RunAsync(["modprobe", "drbd"], cancellationToken);
        if (ProcDrbd.ReadText().Split('\n')[0] is var version && !version.Contains(": 8.4.", StringComparison.Ordinal))
            throw Failure($"The DRBD module is not 8.4 ({version}).", "Use the module that comes with the kernel.");
    }

    /// <summary>Sets and runs the helper, without which DRBD refuses a takeover.</summary>
    /// <exception cref="HoldfastException">Code <c>disk.drbd</c>.</exception>
    public async Task RequireHelperAsync(CancellationToken cancellationToken)
    {
        await LoadAsync(cancellationToken);
        if (Helper.Length > MaxHelperPath)
            throw Failure($"The path {Helper} is too long for DRBD.", "Install Holdfast under a shorter path.");
        if (
            await Tool.RunAsync(Helper, ["test", "holdfast-0"], CommandLimit, time, cancellationToken)
            is not { ExitCode: 0 }
        )
            throw Failure(
                $"DRBD's helper {Helper} cannot be executed, so this node cannot take over.",
                "Reinstall Holdfast, on a file system without noexec."
            );
        SetHelper();
    }

    /// <summary>Points the module to this build's helper. Another build or program may have set its own.</summary>
    public void SetHelper()
    {
        lock (_gate)
        {
            if (new FileInfo(DevicesLink).LinkTarget != Devices)
            {
                Directory.CreateDirectory(Path.GetDirectoryName(DevicesLink)!);
                File.Delete(DevicesLink);
                File.CreateSymbolicLink(DevicesLink, Devices);
            }

            if (Helper.Length <= MaxHelperPath)
                File.WriteAllText(HelperParameter, Helper);
        }
    }

    /// <summary>Runs a command and returns its output.</summary>
    /// <exception cref="HoldfastException">Code <c>disk.drbd</c>.</exception>
    public Task<string> RunAsync(string[] command, CancellationToken cancellationToken) =>
        RunAsync(command, CommandLimit, cancellationToken);

    /// <summary>Runs a command whose duration grows with the size of the disk.</summary>
    public Task<string> RunWithoutLimitAsync(string[] command, CancellationToken cancellationToken) =>
        RunAsync(command, Timeout.InfiniteTimeSpan, cancellationToken);

    private async Task<string> RunAsync(string[] command, TimeSpan limit, CancellationToken cancellationToken)
    {
        var result = await Tool.RunAsync(command[0], command[1..], limit, time, cancellationToken);
        if (result is { ExitCode: 0 })
            return result.Output.Trim();

        // Scripts are left out, and so are options, because one of them is the secret.
        var name = string.Join(' ', command.Where(word => !word.StartsWith('-') && !word.Contains('\n')));
        var cause = result?.Errors.Trim().ReplaceLineEndings(" ").TrimEnd('.') ?? "it is not installed or timed out";
        throw Failure($"'{name}' failed: {cause}.");
    }
}
