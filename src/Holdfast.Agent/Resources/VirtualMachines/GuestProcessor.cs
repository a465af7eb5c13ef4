using Holdfast.Agent.Resources.Processes;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Linux.Processes;
using Holdfast.Linux.Qemu;

namespace Holdfast.Agent.Resources.VirtualMachines;

/// <summary>Asks this node's qemu which processors it can give a guest.</summary>
internal static class GuestProcessor
{
    public const string Key = "cpu-model";

    /// <summary>The record format from which a model can have flags.</summary>
    public const int FlagsFormat = 5;

    private static readonly TimeSpan QemuLimit = TimeSpan.FromSeconds(8);

    /// <summary>Returns qemu's reason why this node cannot run a guest's model, or null.</summary>
    public static async Task<string?> FindObstacleAsync(ResourceSpec guest, CancellationToken cancellationToken)
    {
        var definition = GuestSettings.DefinitionOf(guest, "check");
        string[] options = ["-machine", definition.MachineType, "-cpu", $"{definition.CpuModel},enforce=on", "-S"];
        const string Quit = """{"execute": "qmp_capabilities"}{"execute": "quit"}""";
        return await RunQemuAsync(AcceleratorOf(guest), options, Quit, cancellationToken) is { ExitCode: not 0 } failed
            ? ResourceFailure.LastLine(failed.Errors.Split('\n')[0].Split(": ", 2)[^1])
            : null;
    }

    public static string AcceleratorOf(ResourceSpec guest) => guest.Text("accel") ?? "kvm";

    public static async Task<HostProcessor?> ReadHereAsync(string accelerator, CancellationToken cancellationToken) =>
        await RunQemuAsync(accelerator, ["-machine", "none"], HostProcessor.Query, cancellationToken) is { } result
            ? HostProcessor.Parse(result.Output)
            : null;

    private static Task<ProcessResult?> RunQemuAsync(
        string accelerator,
        string[] options,
        string commands,
        CancellationToken cancellationToken
    ) =>
        Tool.RunAsync(
            GuestUnit.Program,
            ["-accel", accelerator, "-nodefaults", "-no-user-config", "-display", "none", "-qmp", "stdio", .. options],
            QemuLimit,
            TimeProvider.System,
            cancellationToken,
            commands
        );
}
