using Holdfast.Contracts.Client;
using Holdfast.Contracts.Recoveries;

namespace Holdfast.Workers.Recoveries;

/// <summary>Where this account keeps the control sockets and the default state directories of its recoveries.</summary>
internal sealed class RecoveryLocations(Func<string> runDirectory, Func<string, string?> variable)
{
    public RecoveryControl Control =>
        Environment.IsPrivilegedProcess || runDirectory() != AgentSocket.DefaultRunDirectory
            ? RecoveryControl.In(runDirectory())
            : new(Path.Join(UserState, "recovery-sockets"));

    public AgentSocket Agent => new(runDirectory());

    /// <summary>The output of an instant restore that has detached.</summary>
    public string LogOf(string id) => Path.Join(Control.SocketDirectory, $"{id}.log");

    public void DeleteLog(string id)
    {
        if (File.Exists(LogOf(id)))
            File.Delete(LogOf(id));
    }

    /// <summary>The parent of state directories that the user did not choose.</summary>
    public string DefaultStateParent =>
        Environment.IsPrivilegedProcess ? "/var/lib/holdfast-recoveries" : Path.Join(UserState, "recoveries");

    private string UserState =>
        variable("XDG_STATE_HOME") is { Length: > 0 } state ? Path.Join(state, "holdfast")
        : variable("HOME") is { Length: > 0 } home ? Path.Join(home, ".local/state/holdfast")
        : throw new UsageException("home-missing", "Neither HOME nor XDG_STATE_HOME is set.", "Set one of them.");
}
