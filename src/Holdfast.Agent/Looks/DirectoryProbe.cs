using System.ComponentModel;
using Holdfast.Linux.Processes;

namespace Holdfast.Agent.Looks;

/// <summary>
/// Looks for a directory vault's <c>config</c> with test(1), which starts far faster than a helper. It is still a child
/// process, because a thread that waits for a hung mount could keep the agent from exiting.
/// </summary>
internal static class DirectoryProbe
{
    // .NET looks for a bare name in the current directory before PATH, and many directories have a "test".
    private const string Program = "/usr/bin/test";

    /// <returns>The vault's directory; null if the location is no absolute path, or the file was not found.</returns>
    /// <exception cref="HoldfastException">Code <c>look.timeout</c>.</exception>
    public static async Task<string?> FindVaultAsync(string location, TimeProvider time, CancellationToken token)
    {
        if (!location.StartsWith('/') || location.Contains('\0', StringComparison.Ordinal))
            return null;
        var directory = Path.GetFullPath(location);
        var spec = new ProcessSpec(Program, ["-f", Path.Join(directory, "config")]) { WorkingDirectory = "/" };
        try
        {
            var result = await ProcessRunner.RunAsync(spec, new() { TimeLimit = OwnCommand.Limit, Time = time }, token);
            return result.ExitCode == 0 ? directory : null;
        }
        catch (Win32Exception)
        {
            return null;
        }
        catch (TimeoutException)
        {
            throw OwnCommand.TimedOut();
        }
    }
}
