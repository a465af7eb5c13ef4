using Holdfast.Contracts.Recoveries;

namespace Holdfast.Management.Recoveries;

/// <summary>The directories of a new recovery, with the parents of those that a request does not name.</summary>
internal sealed record RecoveryDirectories(string States, string Mounts)
{
    /// <summary>A development cluster keeps everything in its own directory.</summary>
    public static RecoveryDirectories Beside(string nodeState) =>
        nodeState == "/var/lib/holdfast"
            ? new("/var/lib/holdfast-recoveries", RecoveryResources.DefaultMountParent)
            : new(Path.Join(nodeState, "recovery-states"), Path.Join(nodeState, "mounts"));

    public string? StateOf(StartRecoveryRequest request, string role) =>
        request.Kind == RecoveryKind.InstantRestore ? null : request.StateDirectory ?? Path.Join(States, role);

    public string? TargetOf(StartRecoveryRequest request, string role) =>
        request.Target ?? (request.Kind == RecoveryKind.Mount ? Path.Join(Mounts, role) : null);

    /// <summary>Refuses a directory that is, contains or is inside one of another recovery on the node.</summary>
    /// <exception cref="HoldfastException"><c>recovery.directory-in-use</c>.</exception>
    public void RequireUnused(StartRecoveryRequest request, string role, IEnumerable<RecoveryInfo> others)
    {
        (string Field, string? Path)[] wanted =
        [
            ("stateDirectory", StateOf(request, role)),
            ("target", TargetOf(request, role)),
        ];
        var conflicts =
            from other in others
            where other.Node is null || other.Node == request.Node // A role without an owner may start there.
            from used in (string?[])[other.StateDirectory, other.Status?.Location]
            from one in wanted
            where IsWithin(one.Path, used) || IsWithin(used, one.Path)
            select $"{one.Field}: {one.Path} overlaps {used}, which the recovery {other.Name} uses.";
        if (conflicts.FirstOrDefault() is { } message)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recovery.directory-in-use",
                message,
                "Choose another directory."
            );
        }
    }

    private static bool IsWithin(string? path, string? directory) =>
        path is ['/', ..]
        && directory is ['/', ..]
        && Path.GetFullPath($"{path}/").StartsWith(Path.GetFullPath($"{directory}/"), StringComparison.Ordinal);
}
