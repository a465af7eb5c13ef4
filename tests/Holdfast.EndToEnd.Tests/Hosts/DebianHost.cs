using System.Diagnostics;

namespace Holdfast.EndToEnd.Tests.Hosts;

/// <summary>A host of a <see cref="DebianLab"/>, or its client.</summary>
public sealed class DebianHost(string labDirectory, string name, string address)
{
    public string Name => name;

    public string Address => address;

    /// <summary>Runs a script as root with <c>bash -e</c>.</summary>
    public Task<ProcessResult> RunAsync(string script, TimeSpan? limit = null) =>
        TestProcess.RunAsync(
            new ProcessStartInfo(DebianLab.Script("lab.sh"), ["enter", labDirectory, name, script]),
            limit
        );

    /// <summary>Returns the trimmed output of a script that must succeed.</summary>
    public async Task<string> ShellAsync(string script) => (await RunAsync(script)).Succeeded().Trim();

    /// <summary>Repeats a script until it succeeds.</summary>
    public Task UntilAsync(string script) =>
        Wait.ForValueAsync(() => RunAsync(script), result => result.ExitCode == 0, $"'{script}' on {name}");

    public async Task RebootAsync()
    {
        await ShellAsync("touch /run/before-reboot");
        await RunAsync("systemctl reboot"); // The shutdown can kill the command.
        await UntilAsync("test ! -e /run/before-reboot");
        await UntilBootedAsync();
    }

    internal Task UntilBootedAsync() =>
        UntilAsync("test -S /run/holdfast/agent.sock; systemctl is-system-running | grep -qE 'running|degraded'");
}
