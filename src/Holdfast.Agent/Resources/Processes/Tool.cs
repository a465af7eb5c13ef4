using System.ComponentModel;
using System.Text;
using Holdfast.Linux.Processes;

namespace Holdfast.Agent.Resources.Processes;

/// <summary>Runs the tools of the system.</summary>
internal static class Tool
{
    /// <summary>Runs a tool and waits for its end.</summary>
    /// <param name="program">A name, looked for where programs of the system are, or a path.</param>
    /// <param name="arguments">What it is given.</param>
    /// <param name="limit">How long it may take; it is killed then.</param>
    /// <param name="time">The clock for the limit.</param>
    /// <param name="cancellationToken">Ends the wait, and the tool.</param>
    /// <param name="input">What it reads from its standard input; nothing by default.</param>
    /// <param name="environment">Variables to add to its environment.</param>
    /// <returns>The answer; null when it is not installed, or did not answer in time.</returns>
    public static async Task<ProcessResult?> RunAsync(string program, IEnumerable<string> arguments, TimeSpan limit, TimeProvider time, CancellationToken cancellationToken, string input = "", Dictionary<string, string?>? environment = null)
    {
        try
        {
            var spec = new ProcessSpec(CommandCheck.FindProgram(program) ?? program, arguments) { Environment = environment ?? [] };
            return await ProcessRunner.RunAsync(spec, new() { Input = Encoding.UTF8.GetBytes(input), TimeLimit = limit, Time = time }, cancellationToken);
        }
        catch (Exception exception) when (exception is Win32Exception or TimeoutException)
        {
            return null;
        }
    }
}
