using Holdfast.Agent.Features;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Resources.Postgres;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Linux.Accounts;

namespace Holdfast.Agent.Operations;

/// <summary>Checks that the members of a database would run one major version, which no node can tell alone.</summary>
internal sealed class PostgresVersions(NodeName self, PeerClient? peers, ClusterView view)
{
    private const string Path = "v1/peer/postgresql-version";

    public static void MapEndpoints(NodeRoutes routes) =>
        routes.MapPeer(
            $"GET /{Path}",
            () => PeerJson.Default.NullableInt32,
            http =>
                HereAsync(http.Query("bin"), http.Query("data") ?? "/", http.Query("user") ?? "", http.RequestAborted)
        );

    /// <returns>A warning for each member that could not be asked.</returns>
    /// <exception cref="HoldfastException">Code <c>declaration.invalid</c>.</exception>
    public async Task<List<string>> RequireSameAsync(
        IEnumerable<(RoleSpec? Before, RoleSpec After)> changes,
        CancellationToken cancellationToken
    )
    {
        List<string> warnings = [];
        foreach (var (before, role) in changes)
        {
            if (PostgresSettings.Find(role) is not { } settings)
                continue;
            if (
                before is not null
                && PostgresSettings.Find(before)?.Bin == settings.Bin
                && !role.PossibleOwners.Except(before.PossibleOwners).Any()
            )
                continue;

            var members = (await AskAllAsync(role, cancellationToken))
                .Select(one => (Node: one.Key, Major: one.Value))
                .ToList();
            warnings.AddRange(
                from member in members
                where member.Major is null
                select $"Database {role.Name}: node {member.Node} did not answer, so it was not checked."
            );
            var versions = members
                .Where(member => member.Major is not null)
                .ToLookup(member => member.Major, member => member.Node);
            if (versions.Count > 1)
            {
                var found = string.Join("; ", versions.Select(nodes => $"{nodes.Key} on {string.Join(", ", nodes)}"));
                SpecProblem problem = new(
                    $"roles.{role.Name}.resources.{settings.Replication.Resource}.{PostgresKeys.Bin}",
                    $"the members would run different major versions ({found}); install the same one and name it here."
                );
                throw DeclarationErrors.Of([problem]);
            }
        }

        return warnings;
    }

    /// <returns>Null for a member that has no such programs or does not answer.</returns>
    public async Task<Dictionary<NodeName, int?>> AskAllAsync(RoleSpec role, CancellationToken cancellationToken)
    {
        var settings = PostgresSettings.Find(role)!;
        var answers = role.PossibleOwners.Select(async node =>
            (node, await AskAsync(node, settings, cancellationToken))
        );
        return (await Task.WhenAll(answers)).ToDictionary();
    }

    private static async Task<int?> HereAsync(
        string? bin,
        string data,
        string user,
        CancellationToken cancellationToken
    )
    {
        if (Account.Find(user) is not { IsRoot: false } account)
            return null;

        var dataMajor = await PostgresInstallation.DataMajorAsync(data, account, cancellationToken);
        return (await PostgresInstallation.FindAsync(bin, dataMajor, account, cancellationToken))?.Major;
    }

    private async Task<int?> AskAsync(NodeName node, PostgresSettings settings, CancellationToken cancellationToken)
    {
        var data = settings.DataOn(node);
        if (node == self)
            return await HereAsync(settings.Bin, data, settings.User, cancellationToken);
        if (peers is null)
            return null;

        var query =
            $"bin={Uri.EscapeDataString(settings.Bin ?? "")}&data={Uri.EscapeDataString(data)}"
            + $"&user={Uri.EscapeDataString(settings.User)}";
        return await peers.TryAskAsync(
            view.Nodes[node].Value,
            $"{Path}?{query}",
            PeerJson.Default.NullableInt32,
            PeerClient.InquiryLimit,
            cancellationToken
        );
    }
}
