namespace Holdfast.Contracts.Nodes;

/// <summary>What the management service reads of all roles at once (ADR 185).</summary>
public static class FeedApi
{
    private static readonly ApiGroup Group = new(ApiArea.Cluster, ApiServers.NodeSocket);

    public static Contract<IAsyncEnumerable<FeedUpdate>> Follow =>
        new(Group, "/feed", "Streams the status, the declarations and the jobs, and then their changes.");

    public static Contract<IReadOnlyList<RoleDeclaration>> ListDeclarations =>
        new(Group, "/declarations", "Lists the declaration of every role.");

    public static Contract<IReadOnlyList<RoleSuccessor>> ListSuccessors =>
        new(Group, "/successors", "Lists the roles that another node would take over if their owner failed.");
}
