using System.ComponentModel;
using System.Text;
using Holdfast.Linux.Native;
using Holdfast.Linux.Processes;

namespace Holdfast.Protection.Native;

/// <summary>Runs a program of the system and reads what it says.</summary>
internal static class Tool
{
    /// <summary>What it printed.</summary>
    /// <exception cref="HoldfastException"><c>tool.missing</c>, <c>tool.failed</c> with its last words.</exception>
    public static async Task<string> RunAsync(string program, IEnumerable<string> arguments, CancellationToken cancellationToken, string input = "")
    {
        var (code, output, error) = await TryAsync(program, arguments, cancellationToken, input);
        return code == 0 ? output : throw new HoldfastException(ErrorKind.Unavailable, "tool.failed", $"'{program} {string.Join(' ', arguments)}' failed with {code}: {LastLine(error, output)}");
    }

    /// <summary>Its exit code and what it printed.</summary>
    /// <exception cref="HoldfastException"><c>tool.missing</c>.</exception>
    public static async Task<ProcessResult> TryAsync(string program, IEnumerable<string> arguments, CancellationToken cancellationToken, string input = "")
    {
        // Administration tools are not in every user's PATH.
        Dictionary<string, string?> environment = new() { ["LC_ALL"] = "C", ["PATH"] = $"{Environment.GetEnvironmentVariable("PATH")}:/usr/sbin:/sbin" };
        var name = Path.GetFileName(program);
        foreach (var folder in (string[])["", "/usr/sbin/", "/sbin/"])
        {
            try
            {
                return await ProcessRunner.RunAsync(new(folder + name, arguments) { Environment = environment }, new() { Input = Encoding.UTF8.GetBytes(input) }, cancellationToken);
            }
            catch (Win32Exception missing) when (missing.NativeErrorCode == Errno.NoSuchFile)
            {
            }
        }

        throw new HoldfastException(ErrorKind.Unavailable, "tool.missing", $"'{name}' is not installed.", $"{DebianPackages.InstallHint(name)}.");
    }

    private static string LastLine(params string[] texts) =>
        texts.SelectMany(text => text.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries).TakeLast(1)).FirstOrDefault() ?? "no output";
}
