using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Contracts.Nodes;

/// <summary>The rolling changes, which go from node to node.</summary>
public static class UpgradeApi
{
    private static readonly ApiGroup Group = new(ApiArea.Cluster, ApiServers.All);

    public static Contract<UpgradeStatus> Get =>
        new(Group, "/upgrade", "Returns each node's version and the next upgrade step.")
        {
            Query = [("blockers", "Set to true to list what stops the upgrade from finishing. Needs admin access.")],
        };

    public static Contract<IAsyncEnumerable<ProgressLine>> Run =>
        new(Group, "POST /upgrade", Executes, [], "Performs a rolling upgrade to the installed version.")
        {
            Query =
            [
                ("node", "Upgrade only this node."),
                ("finish", "Set to true to switch to the newest record format. This prevents a downgrade."),
                ("keepOpen", "With finish: comma-separated roles whose servers stay open without credentials."),
            ],
        };

    public static Contract<AuthorityStatus> GetAuthority =>
        new(Group, "/authority", "Returns the certificate authority and the progress of its replacement.");

    public static Contract<IAsyncEnumerable<ProgressLine>> ReplaceAuthority =>
        new(
            Group,
            "POST /authority/replace",
            Configures,
            [],
            "Starts or resumes replacing the certificate authority, without downtime."
        );

    public static Contract<IAsyncEnumerable<ProgressLine>> SetProfile =>
        new(Group, "POST /profile/{profile}", Configures, [], "Changes the timing profile without downtime.");
}
