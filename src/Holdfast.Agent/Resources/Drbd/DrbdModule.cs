using System.Text;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Leash.Protocol;
using Holdfast.Linux.Files;

namespace Holdfast.Agent.Resources.Drbd;

/// <summary>Loads the kernel module, and installs the program that it calls for its handlers.</summary>
internal sealed class DrbdModule(string stateDirectory, string runDirectory, TimeProvider time)
{
    private const string HelperParameter = "/sys/module/drbd/parameters/usermode_helper";
    private static readonly TimeSpan CommandLimit = TimeSpan.FromSeconds(100);

    private readonly Lock _gate = new();

    /// <summary>Gets the directory that has a subdirectory for each device that Holdfast has configured.</summary>
    public string Devices { get; } = ReplicatedMounts.DevicesIn(runDirectory);

    // The second argument is a resource or minor-N. Exit code 4 says that the peer is outdated; 1 leaves I/O frozen.
    private string Helper =>
        $$"""
            #!/bin/sh
            device='{{Devices.Replace("'", @"'\''", StringComparison.Ordinal)}}'/${2#*-}
            case $2 in
              holdfast-*) ;;
              minor-*) [ -d "$device" ] || exec drbdadm "$@" ;;
              *) exec drbdadm "$@" ;;
            esac
            [ "$1" = fence-peer ] || exit 0
            [ -e "$device/peer-outdated" ] && exit 4
            exit 1

            """;

    public static HoldfastException Failure(string message, string? hint = null) =>
        new(ErrorKind.Conflict, "disk.drbd", message, hint ?? "See the kernel log on that node.");

    /// <exception cref="HoldfastException">Code <c>disk.drbd</c>.</exception>
    public async Task LoadAsync(CancellationToken cancellationToken)
    {
        if (CommandCheck.FindProgram("drbdsetup") is null)
            throw Failure("drbdsetup is not installed.", "Install drbd-utils.");
        if (!File.Exists(HelperParameter))
            await RunAsync(["modprobe", "drbd"], cancellationToken);
        if (ProcDrbd.ReadText().Split('\n')[0] is var version && !version.Contains(": 8.4.", StringComparison.Ordinal))
            throw Failure($"The DRBD module is not 8.4 ({version}).", "Use the module that comes with the kernel.");

        // Not in the run directory, which is usually mounted with noexec.
        var path = Path.GetFullPath(Path.Join(stateDirectory, "drbd-helper"));
        lock (_gate)
        {
            if (!File.Exists(path) || File.ReadAllText(path) != Helper)
                DurableFile.Write(
                    path,
                    Encoding.UTF8.GetBytes(Helper),
                    UnixFileMode.UserRead | UnixFileMode.UserExecute
                );
            File.WriteAllText(HelperParameter, path);
        }
    }

    /// <summary>Runs a command and returns its output.</summary>
    /// <exception cref="HoldfastException">Code <c>disk.drbd</c>.</exception>
    public async Task<string> RunAsync(string[] command, CancellationToken cancellationToken)
    {
        var result = await Tool.RunAsync(command[0], command[1..], CommandLimit, time, cancellationToken);
        if (result is { ExitCode: 0 })
            return result.Output.Trim();

        // Scripts are left out, and so are options, because one of them is the secret.
        var name = string.Join(' ', command.Where(word => !word.StartsWith('-') && !word.Contains('\n')));
        var cause = result?.Errors.Trim().ReplaceLineEndings(" ").TrimEnd('.') ?? "it is not installed or timed out";
        throw Failure($"'{name}' failed: {cause}.");
    }
}
