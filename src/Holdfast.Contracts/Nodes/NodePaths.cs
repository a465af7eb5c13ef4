namespace Holdfast.Contracts.Nodes;

/// <summary>Where a node keeps its state.</summary>
public static class NodePaths
{
    public const string DefaultState = "/var/lib/holdfast";

    /// <summary>The journal of the unfinished disaster recovery, in <see cref="Journals"/>.</summary>
    public const string CurrentJournal = "current.json";

    /// <summary>The node's copy of the public recovery key. It exists only while the cluster has one.</summary>
    public static string RecoveryKey(string stateDirectory) => Path.Join(stateDirectory, "recovery-key.pub");

    /// <summary>The default directory of disaster recovery journals.</summary>
    public static string Journals(Func<string, string?> environment) =>
        Path.Join(environment("HOLDFAST_STATE") ?? DefaultState, "recover");
}
