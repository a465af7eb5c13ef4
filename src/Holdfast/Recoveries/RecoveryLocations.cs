using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.Recoveries;

namespace Holdfast.Cli.Recoveries;

/// <summary>Where this account keeps the control sockets and the default state directories of its recoveries.</summary>
internal static class RecoveryLocations
{
    public static RecoveryControl Control(Invocation run) =>
        Environment.IsPrivilegedProcess || run.Socket.RunDirectory != AgentSocket.DefaultRunDirectory
            ? RecoveryControl.In(run.Socket.RunDirectory)
            : new(Path.Join(UserState(run), "recovery-sockets"));

    /// <summary>The output of an instant restore that has detached.</summary>
    public static string LogOf(Invocation run, string id) => Path.Join(Control(run).SocketDirectory, $"{id}.log");

    public static void DeleteLog(Invocation run, string id)
    {
        if (File.Exists(LogOf(run, id)))
            File.Delete(LogOf(run, id));
    }

    /// <summary>The parent of state directories that the user did not choose.</summary>
    public static string DefaultStateParent(Invocation run) =>
        Environment.IsPrivilegedProcess ? "/var/lib/holdfast-recoveries" : Path.Join(UserState(run), "recoveries");

    private static string UserState(Invocation run) =>
        run.Surroundings.Environment("XDG_STATE_HOME") is { Length: > 0 } state ? Path.Join(state, "holdfast")
        : run.Surroundings.Environment("HOME") is { Length: > 0 } home ? Path.Join(home, ".local/state/holdfast")
        : throw new UsageException("home-missing", "Neither HOME nor XDG_STATE_HOME is set.", "Set one of them.");
}
