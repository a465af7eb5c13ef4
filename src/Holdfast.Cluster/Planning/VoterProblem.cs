namespace Holdfast.Cluster.Planning;

/// <param name="Cause">The end of a sentence about the node's etcd member.</param>
/// <param name="IsVoter">Whether etcd still counts the member for its majority.</param>
public sealed record VoterProblem(string Cause, bool IsVoter);
