using Holdfast.Cli.CommandLine;

namespace Holdfast.Cli.VirtualMachines;

/// <summary><c>holdfast vm console</c></summary>
internal static class VmConsoleCommand
{
    public static Verb Create()
    {
        var role = Arguments.Role();
        return new Verb(
            "console",
            "Connect to the serial port of a role's virtual machine, on any node. Ctrl+] disconnects.",
            "holdfast vm console shop"
        )
        {
            role,
        }.Does(
            (run, stop) =>
                run.Json
                    ? throw new UsageException(
                        "option-conflict",
                        "The console passes bytes through, and has no JSON form.",
                        "Omit --json."
                    )
                    : new SerialSession(run.Agent, run.Get(role), run.Surroundings).RunAsync(stop)
        );
    }
}
