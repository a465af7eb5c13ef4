namespace Holdfast.Cli.Tests;

/// <summary>
/// Starts <c>holdfast</c> as a process: the one in HOLDFAST_PROGRAM, which is compiled ahead of time and starts much
/// faster, or else the one beside the tests.
/// </summary>
internal static class ProductProgram
{
    private static readonly string[] Command = Environment.GetEnvironmentVariable("HOLDFAST_PROGRAM")
        is { Length: > 0 } shipped
        ? [shipped]
        : [Environment.ProcessPath!, Path.Combine(AppContext.BaseDirectory, "holdfast.dll")];

    public static string FileName => Command[0];

    /// <summary>Gets the command, quoted for a shell.</summary>
    public static string InShell => string.Join(' ', Command.Select(word => $"'{word}'"));

    public static string[] Arguments(params string[] arguments) => [.. Command[1..], .. arguments];
}
