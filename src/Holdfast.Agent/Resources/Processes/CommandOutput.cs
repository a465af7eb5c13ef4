using System.Text;
using Holdfast.Agent.Logs;

namespace Holdfast.Agent.Resources.Processes;

/// <summary>Logs the output of scripts, OCF actions and command probes, which the leash returns when they end.</summary>
internal static class CommandOutput
{
    /// <summary>Follows the resource's name. Its main process has another file, so that two writers never share one.</summary>
    public const string Suffix = ".commands";

    private const int KeptByLeash = 4096;

    /// <param name="unit"><c>ROLE/RESOURCE</c>.</param>
    public static void AppendOutput(this LogKeeper logs, string unit, string output, Func<string, string> redact)
    {
        // The leash cuts anywhere, and the rest of a secret would not be recognized.
        if (Encoding.UTF8.GetByteCount(output) >= KeptByLeash)
            output = "[only the last 4 KiB of the output are kept]\n" + output.Split('\n', 2).ElementAtOrDefault(1);
        if (!string.IsNullOrWhiteSpace(output))
            logs.Append($"{unit.Replace('/', '.')}{Suffix}.log", redact(output));
    }
}
