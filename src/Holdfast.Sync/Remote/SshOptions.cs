namespace Holdfast.Sync.Remote;

/// <summary>How to start <c>holdfast sync serve</c> on another machine.</summary>
public sealed record SshOptions
{
    /// <summary>Gets the remote shell and its arguments. It also receives <c>[-l USER] HOST COMMAND</c>.</summary>
    public IReadOnlyList<string> Shell { get; init; } = ["ssh"];

    /// <summary>Gets the shell command that runs Holdfast there, such as <c>sudo holdfast</c>.</summary>
    public string RemoteProgram { get; init; } = "holdfast";

    /// <summary>Gets a callback for the lines that ssh prints while it connects, such as login instructions.</summary>
    public Action<string>? OnLoginMessage { get; init; }

    /// <summary>Gets a callback for the server's warnings.</summary>
    public Action<string>? OnWarning { get; init; }

    /// <summary>Gets the timeouts. By default, a login has longer than the two minutes that sshd allows.</summary>
    public ConnectionOptions Connection { get; init; } = new() { GreetingTimeout = TimeSpan.FromSeconds(150) };
}
