namespace Holdfast.Management.Recoveries;

/// <summary>The parents of the directories that a request does not name.</summary>
internal sealed record RecoveryDirectories(string States, string Mounts)
{
    /// <summary>A development cluster keeps everything in its own directory.</summary>
    public static RecoveryDirectories Beside(string nodeState) =>
        nodeState == "/var/lib/holdfast"
            ? new("/var/lib/holdfast-recoveries", "/mnt/holdfast")
            : new(Path.Join(nodeState, "recovery-states"), Path.Join(nodeState, "mounts"));
}
