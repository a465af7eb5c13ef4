namespace Holdfast.Contracts.Nodes;

/// <summary>The votes of a cluster on etcd.</summary>
/// <param name="Voters">How many members etcd counts for its majority.</param>
/// <param name="Working">How many of them work.</param>
/// <param name="FailuresTolerated">How many more voters may fail before quorum is lost.</param>
/// <param name="Target">How many voters the cluster aims for with its present nodes.</param>
/// <param name="Setting"><c>auto</c>, or the number of voters that was set or kept from before an upgrade.</param>
/// <param name="ReplaceAfterSeconds">How long a voter must be down before a spare takes its vote.</param>
/// <param name="Spares">The nodes that could take a vote now, the best first.</param>
/// <param name="Obstacles">Why other nodes cannot vote, one sentence each.</param>
/// <param name="Advice">The next step if no failure is tolerated; otherwise null.</param>
public sealed record QuorumStatus(
    int Voters,
    int Working,
    int FailuresTolerated,
    int Target,
    string Setting,
    double ReplaceAfterSeconds,
    IReadOnlyList<string> Spares,
    IReadOnlyList<string> Obstacles,
    string? Advice
);
