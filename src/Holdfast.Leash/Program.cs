using System.Reflection;
using Holdfast.Leash.Archiving;
using Holdfast.Leash.Native;
using Holdfast.Leash.Recovery;
using Holdfast.Leash.Serving;
using Holdfast.Leash.Suspension;

namespace Holdfast.Leash;

/// <summary>The guard process <c>holdfast-leash</c>.</summary>
internal static class Program
{
    private const string Usage = """
        holdfast-leash: stops all role resources when the node's lease expires.

        Usage: holdfast-leash [options] [-- AGENT ARGUMENT...]   start and supervise the agent
               holdfast-leash --sweep [options]                  clean up after a previous leash (systemd ExecStopPost)
               holdfast-leash archive --spool DIR FILE           a faster 'holdfast database archive'

          --run DIR            run directory [HOLDFAST_RUN, /run/holdfast]
          --state DIR          state directory [HOLDFAST_STATE, /var/lib/holdfast]
          --kill-time MS       time allowed to kill resources after lease expiry, until the agent sets it [120]
          --stop-time SECONDS  time allowed for the agent to move its roles at shutdown [100]
          --reset-when-stuck   reset the machine when a resource can still write after the kill time
          --watchdog DEVICE    reset the machine with this watchdog if the leash hangs. If the lease is too
                               short for the reset to precede a failover, the leash logs watchdog-late
          --no-standby-agent   run no standby agent: saves memory, but the lease may expire if the agent crashes
          --unprivileged       for development: no standby agent; without root also no addresses, mounts or other accounts
          --version, --help

        Exit codes: 0 clean exit, 1 could not start or could not stop all resources, 2 invalid usage.
        """;

    public static int Main(string[] arguments) =>
        arguments is ["archive", .. var rest] ? WalArchiver.Run(rest) : Execute(arguments, ignoreDeadline: false);

    /// <param name="ignoreDeadline">The deliberate fault. Only the entry point of the test assembly sets it.</param>
    internal static int Execute(string[] arguments, bool ignoreDeadline)
    {
        try
        {
            return Run(arguments, ignoreDeadline);
        }
        catch (UsageException wrong)
        {
            Console.Error.WriteLine($"error: {wrong.Message} See holdfast-leash --help. [leash.usage]");
            return 2;
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            Console.Error.WriteLine($"error: {failed.Message} [leash.start]");
            return 1;
        }
        finally
        {
            Log.Flush(TimeSpan.FromSeconds(1));
        }
    }

    private static int Run(string[] arguments, bool ignoreDeadline)
    {
        var sweep = false;
        var settings = new LeashSettings
        {
            RunDirectory = Environment.GetEnvironmentVariable("HOLDFAST_RUN") ?? "/run/holdfast",
            StateDirectory = Environment.GetEnvironmentVariable("HOLDFAST_STATE") ?? "/var/lib/holdfast",
            IgnoreDeadline = ignoreDeadline,
        };
        for (var i = 0; i < arguments.Length; i++)
        {
            switch (arguments[i])
            {
                case "--help": Console.Out.WriteLine(Usage); return 0;
                case "--version": Console.Out.WriteLine($"holdfast-leash {typeof(Program).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion}"); return 0;
                case "--sweep": sweep = true; break;
                case "--run": settings = settings with { RunDirectory = Value() }; break;
                case "--state": settings = settings with { StateDirectory = Value() }; break;
                case "--kill-time": settings = settings with { KillTime = TimeSpan.FromMilliseconds(Number(1, 600_000)) }; break;
                case "--stop-time": settings = settings with { StopTime = TimeSpan.FromSeconds(Number(0, 86_400)) }; break;
                case "--reset-when-stuck": settings = settings with { ResetWhenStuck = true }; break;
                case "--watchdog": settings = settings with { WatchdogDevice = Value() }; break;
                case "--no-standby-agent": settings = settings with { NoStandbyAgent = true }; break;
                case "--unprivileged": settings = settings with { Unprivileged = true }; break;
                case "--": settings = settings with { Agent = arguments[(i + 1)..] }; i = arguments.Length; break;
                default: throw new UsageException($"{arguments[i]} is not an option.");
            }

            string Value() => ++i < arguments.Length ? arguments[i] : throw new UsageException($"{arguments[i - 1]} needs a value.");

            int Number(int least, int most)
            {
                var option = arguments[i];
                return int.TryParse(Value(), out var number) && number >= least && number <= most ? number : throw new UsageException($"{option} must be a number from {least} to {most}.");
            }
        }

        settings = settings with { RunDirectory = Path.GetFullPath(settings.RunDirectory), StateDirectory = Path.GetFullPath(settings.StateDirectory) };
        if (!OpenFileLimit.TryRaise()) Log.Write("file-limit", $"the limit of open files cannot be raised: {Libc.LastError}");
        return sweep ? Sweep(settings) : Guard(settings);
    }

    private static int Sweep(LeashSettings settings)
    {
        var left = Leftovers.Sweep(settings.RunDirectory, infrastructure: true, TimeSpan.FromSeconds(30));
        RoleGroup.ReleaseTaskReserve();
        foreach (var thing in left) Console.Error.WriteLine($"error: {thing} could not be stopped. [leash.not-clean]");
        if (left.Length == 0 && Directory.Exists(settings.RunDirectory)) RevokeList.Write(settings.RunDirectory, []);
        return left.Length == 0 ? 0 : 1;
    }

    private static int Guard(LeashSettings settings)
    {
        if (!OperatingSystem.IsLinux()) throw new IOException("The leash runs on Linux only.");
        if (Libc.geteuid() != 0 && !settings.Unprivileged) throw new IOException("The leash needs root to start roles as their accounts, to add addresses and to mount. Run it as root, or with --unprivileged for development.");
        foreach (var missing in Requirements.Missing()) throw new IOException(missing);
        Directory.CreateDirectory(settings.RunDirectory, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        File.SetUnixFileMode(settings.RunDirectory, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        Spawn.KeepInheritedDescriptors();
        if (settings.IgnoreDeadline) Log.Write("FAULT", "ignore-deadline: this leash DOES NOT END ANYTHING at its deadline and lies about it. Roles WILL run twice.");
        return new LeashHost(settings).Run(Requirements.Probe(settings.Unprivileged));
    }

    private sealed class UsageException(string message) : Exception(message);
}
