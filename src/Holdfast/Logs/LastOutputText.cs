using Holdfast.Cli.CommandLine;
using Holdfast.Contracts;
using Holdfast.Contracts.Logs;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Logs;

/// <summary>Prints the last lines of output beside a failure, and nothing for what has not failed.</summary>
internal static class LastOutputText
{
    public static void Write(RoleSummary role, TextWriter output) =>
        Write(role.Name, role.Name, role.LastOutput, output);

    public static void Write(string job, RunInfo? run, TextWriter output) =>
        Write(job, $"{job} --run {run?.Id}", run?.LastOutput, output);

    /// <summary>Precedes the error of a command that waited for a role.</summary>
    public static async Task WriteBeforeErrorAsync(Invocation run, string role, CancellationToken cancellationToken)
    {
        try
        {
            if (!run.Json)
                Write(
                    (await run.Agent.CallAsync(RoleApi.Get.At(role), cancellationToken)).Summary,
                    run.Surroundings.Error
                );
        }
        catch (HoldfastException)
        {
            // The error that follows matters more, and names the command that shows the output.
        }
    }

    private static void Write(string name, string arguments, LogPage? log, TextWriter output)
    {
        if (log is null)
            return;
        output.WriteLine();
        output.WriteLine($"Last output of {name} (more: holdfast logs {arguments}):");
        foreach (var line in log.Lines)
            output.WriteLine($"  {line}");
        foreach (var gap in log.Missing)
            output.WriteLine($"  ! {gap.Reason}");
        if (log is { Lines: [], Missing: [] })
            output.WriteLine("  (none)");
    }
}
