using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Holdfast.Reliability.Tests.Programs;

/// <summary>The two programs: ours, built beside the tests (or HOLDFAST_PROGRAM, say the published one), and restic.</summary>
internal static class Tools
{
    public const string Password = "secret";

    /// <summary>The exit code after SIGKILL.</summary>
    public const int Killed = 128 + 9;

    private static readonly string DotnetRoot = Directory.GetParent(RuntimeEnvironment.GetRuntimeDirectory())!.Parent!.Parent!.Parent!.FullName;
    private static readonly string[] Program = Environment.GetEnvironmentVariable("HOLDFAST_PROGRAM") is { Length: > 0 } path
        ? [path]
        : [Path.Combine(DotnetRoot, "dotnet"), Path.Combine(AppContext.BaseDirectory, "holdfast.dll")];

    private static readonly Dictionary<string, string> HoldfastEnvironment = new()
    {
        ["HOLDFAST_PASSWORD"] = Password,
        ["HOLDFAST_PASSWORD_FILE"] = "",
        ["DOTNET_ROOT"] = DotnetRoot,
        ["DOTNET_TieredPGO"] = "0", // Processes that live for a second.
    };

    public static TestProcess StartHoldfast(params string[] arguments) => Start(Program[0], [.. Program[1..], .. arguments], HoldfastEnvironment);

    public static async Task<ProcessResult> HoldfastAsync(params string[] arguments)
    {
        using var program = StartHoldfast(arguments);
        return await program.WaitForExitAsync();
    }

    /// <summary>Runs ours with another password.</summary>
    public static async Task<ProcessResult> HoldfastWithAsync(string password, params string[] arguments)
    {
        using var program = Start(Program[0], [.. Program[1..], .. arguments], new Dictionary<string, string>(HoldfastEnvironment) { ["HOLDFAST_PASSWORD"] = password });
        return await program.WaitForExitAsync();
    }

    /// <summary>Runs ours and expects that it succeeds.</summary>
    public static async Task<string> SucceedAsync(params string[] arguments)
    {
        var ended = await HoldfastAsync(arguments);
        Assert.True(ended.ExitCode == 0, $"holdfast {string.Join(' ', arguments)}: {ended}");
        return ended.Output;
    }

    /// <summary>Runs restic and expects that it succeeds. Without a lock: those that a killed process left must stay for the next run of ours to find.</summary>
    public static Task<string> ResticAsync(string vault, params string[] arguments) => ResticWithLockAsync(vault, ["--no-lock", .. arguments]);

    /// <summary>Runs restic as it works beside others, and expects that it succeeds.</summary>
    public static async Task<string> ResticWithLockAsync(string vault, params string[] arguments)
    {
        string[] all = ["--no-cache", "-r", vault, .. arguments];
        using var program = Start("/usr/bin/restic", all, new Dictionary<string, string> { ["RESTIC_PASSWORD"] = Password, ["TMPDIR"] = Path.GetTempPath() });
        var ended = await program.WaitForExitAsync();
        Assert.True(ended.ExitCode == 0, $"restic {string.Join(' ', arguments)}: {ended}");
        return ended.Output;
    }

    private static TestProcess Start(string file, IEnumerable<string> arguments, Dictionary<string, string> environment)
    {
        var start = new ProcessStartInfo(file, arguments);
        foreach (var (name, value) in environment) start.Environment[name] = value;
        return TestProcess.Start(start);
    }
}
