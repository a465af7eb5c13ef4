using System.ComponentModel;
using Holdfast.Linux.Processes;

namespace Holdfast.Linux.Qemu;

/// <summary>The IDs to which qemu changes after it has opened its files, and before the guest runs (ADR 116).</summary>
public static class QemuAccount
{
    /// <summary>The user and group ID. Debian reserves it and systemd leaves it unused, so it owns no file.</summary>
    public const int Id = 65530;

    /// <summary>Returns the option that the installed qemu understands; null unless this process is root's.</summary>
    public static async Task<(string Name, string Value)?> FindOptionAsync(
        string program,
        CancellationToken cancellationToken
    )
    {
        if (!Environment.IsPrivilegedProcess)
            return null;
        try
        {
            return OptionFor((await ProcessRunner.RunAsync(new(program, ["-help"]), cancellationToken)).Output);
        }
        catch (Win32Exception)
        {
            return OptionFor(help: ""); // The start reports that the program is missing.
        }
    }

    /// <summary>Newer versions of qemu have replaced <c>-runas</c>.</summary>
    public static (string Name, string Value) OptionFor(string help) =>
        help.Contains("\n-runas ", StringComparison.Ordinal)
            ? ("-runas", $"{Id}:{Id}")
            : ("-run-with", $"user={Id}:{Id}");
}
