using Holdfast.Linux.Processes;

namespace Holdfast.Workers.FleetClient;

/// <summary>Turns Holdfast's installed services on and off.</summary>
internal static class SystemdUnits
{
    public const string Fleet = "holdfast-fleet.service";
    public const string Node = "holdfast.service";

    public static bool IsInstalled(string unit) =>
        Directory.Exists("/run/systemd/system")
        && (File.Exists($"/etc/systemd/system/{unit}") || File.Exists($"/lib/systemd/system/{unit}"));

    /// <summary>Enables and starts a unit, or disables and stops it.</summary>
    /// <exception cref="HoldfastException"><c>fleet.service</c>.</exception>
    public static async Task SwitchAsync(string unit, bool on, CancellationToken cancellationToken)
    {
        string[] arguments = [on ? "enable" : "disable", "--now", unit];
        var result = await ProcessRunner.RunAsync(new("systemctl", arguments), cancellationToken);
        if (result.ExitCode != 0)
        {
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "fleet.service",
                $"'systemctl {string.Join(' ', arguments)}' failed: {result.Errors.Trim()}",
                "Fix the cause and run that command again."
            );
        }
    }
}
