using System.Diagnostics;

namespace Holdfast.Workers.Tests.Support;

/// <summary>Runs <c>dist/holdfast</c>, or HOLDFAST_PROGRAM, to prepare or inspect a vault.</summary>
/// <remarks>The quick tier may run without that program.</remarks>
internal static class BuiltProgram
{
    private static string FileName =>
        Environment.GetEnvironmentVariable("HOLDFAST_PROGRAM") is { Length: > 0 } path
            ? path
            : Path.Join(Repository.Root, "dist/holdfast");

    public static async Task<Ran> RunAsync(string[] arguments, Dictionary<string, string>? variables = null)
    {
        // Without a home directory, the program leaves no cache behind.
        var start = new ProcessStartInfo(FileName, arguments);
        start.Environment.Clear();
        start.Environment["PATH"] = Environment.GetEnvironmentVariable("PATH");
        foreach (var (name, value) in variables ?? [])
            start.Environment[name] = value;
        var result = await TestProcess.RunAsync(start);
        return new(result.ExitCode, result.Output, result.Errors);
    }
}
