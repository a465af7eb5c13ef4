using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;

namespace Holdfast.Kernel.Tests.Machine;

/// <summary>
/// A virtual machine on Debian's kernel, for what the kernel of this one may lack. It sees the same files, and runs the bodies of tests: what a test gives to
/// <see cref="RunAsync"/> runs in there, in an instance of its own class.
/// </summary>
public sealed class VirtualMachine : IAsyncLifetime
{
    /// <summary>All of it is emulated where there is no KVM, and other tests run beside it.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(15);

    private readonly StringBuilder _log = new();
    private Process? _process;
    private bool _isLost;

    /// <summary>Gets or sets whether this process is in the machine.</summary>
    internal static bool IsInside { get; set; }

    /// <summary>Gets whether an emulated clock counts instructions. Several agents need that, or their timers leave no time for anything else.</summary>
    internal bool CountsInstructions { get; init; }

    public async Task InitializeAsync()
    {
        if (IsInside || MachineFactAttribute.Kernel is not { } kernel) return;
        var dotnet = Path.Combine(Directory.GetParent(RuntimeEnvironment.GetRuntimeDirectory())!.Parent!.Parent!.Parent!.FullName, "dotnet");
        var folder = AppContext.BaseDirectory.TrimEnd('/');
        _process = Process.Start(new ProcessStartInfo("sh", [Path.Combine(folder, "Machine/boot.sh"), kernel, folder, dotnet]) { RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true, Environment = { ["HOLDFAST_MACHINE_CLOCK"] = CountsInstructions ? "instructions" : "" } })!;
        _process.ErrorDataReceived += (_, line) =>
        {
            lock (_log) _log.AppendLine(line.Data);
        };
        _process.BeginErrorReadLine();
        await AnswerAsync(Limit);
    }

    /// <summary>Runs a test's body in the machine; what it throws there is thrown here.</summary>
    public async Task RunAsync(Func<Task> body, [CallerMemberName] string test = "", TimeSpan? limit = null)
    {
        if (IsInside)
        {
            await body();
            return;
        }

        if (_isLost) Assert.Fail("The virtual machine was lost in a test before.");
        var type = body.Method.DeclaringType!;
        while (type.DeclaringType is { } outer) type = outer; // The compiler puts a lambda into a class within.
        await _process!.StandardInput.WriteLineAsync($"{type.FullName} {test}");
        await _process.StandardInput.FlushAsync();
        if (await AnswerAsync(limit ?? Limit) is { Length: > 0 } problem) Assert.Fail($"In the virtual machine: {problem}\n{Log()}");
    }

    public async Task DisposeAsync()
    {
        if (_process is null) return;
        _process.StandardInput.Close();
        _process.Kill(entireProcessTree: true);
        await _process.WaitForExitAsync();
        _process.Dispose();
    }

    /// <summary>An answer is a line: base64 of what went wrong, or of nothing.</summary>
    private async Task<string> AnswerAsync(TimeSpan limit)
    {
        _isLost = true;
        try
        {
            while (await _process!.StandardOutput.ReadLineAsync().WaitAsync(limit) is { } line)
            {
                if (!line.StartsWith(Program.Answer, StringComparison.Ordinal)) continue;
                _isLost = false;
                return Encoding.UTF8.GetString(Convert.FromBase64String(line[Program.Answer.Length..].Trim()));
            }
        }
        catch (TimeoutException)
        {
            throw new InvalidOperationException($"The virtual machine did not answer within {limit.TotalMinutes} minutes.\n{Log()}");
        }

        throw new InvalidOperationException($"The virtual machine has ended.\n{Log()}");
    }

    private string Log()
    {
        lock (_log) return _log.ToString();
    }
}
