using System.Text.Json;
using Holdfast.Agent.Declarations;
using Holdfast.Agent.Features;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Resources.Services;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Hosting;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Operations;

/// <summary>Asks the possible owners of roles for a fresh <see cref="ServiceSurvey"/>, and compares them.</summary>
internal sealed class OwnerComparison(NodeName self, PeerClient? peers, ClusterView view, Observations seen)
{
    private const string Path = "v1/peer/services/survey";

    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(10);

    public static void MapEndpoints(NodeRoutes routes, NodeName self) =>
        routes.MapPeer(
            $"POST /{Path}",
            () => RegistryJson.Default.NodeServices,
            async http =>
            {
                var yaml = await NodeApi.BodyAsync(http, PeerJson.Default.String);
                var roles = DeclarationReader.Read(yaml, "roles", null).Roles;
                return await new ServiceSurvey(self, TimeProvider.System).ReadAsync(roles, http.RequestAborted);
            }
        );

    /// <param name="only">The nodes to compare; by default all possible owners.</param>
    /// <returns>The problems, and a sentence for each node that was not compared.</returns>
    public async Task<(List<ServiceProblem> Problems, List<string> Gaps)> CompareAsync(
        IReadOnlyList<RoleSpec> roles,
        NodeName[]? only,
        CancellationToken cancellationToken
    )
    {
        var asked =
            from node in view.Nodes.Values.Select(known => known.Value)
            where node.Intent != NodeIntent.Evicted && only?.Contains(node.Name) != false
            let own = roles
                .Where(role => view.MayOwn(role, node.Name) && (node.Name == self || HasService(role)))
                .ToList()
            where own.Count > 0
            select AskAsync(node, own, cancellationToken);
        var answers = await Task.WhenAll(asked);
        var reports = answers.Where(one => one.Report is not null).Select(one => (one.Node, one.Report!)).ToList();
        return (
            [.. roles.SelectMany(role => ServiceProblem.Of(role, reports))],
            [
                .. from answer in answers
                where answer.Report is null
                select $"Node {answer.Node} did not answer, so its services were not compared.",
            ]
        );
    }

    private static bool HasService(RoleSpec role) =>
        role.Resources.Any(one => one.Type == ServiceResourceType.TypeName);

    private async Task<(NodeName Node, NodeServices? Report)> AskAsync(
        NodeRecord node,
        List<RoleSpec> roles,
        CancellationToken cancellationToken
    )
    {
        try
        {
            if (node.Name == self)
                return (self, await new ServiceSurvey(self, TimeProvider.System).ReadAsync(roles, cancellationToken));
            if (peers is null || !Planner.IsUp(view, seen, node.Name))
                return (node.Name, null);
            var answer = await peers
                .PostForBytesAsync(
                    node,
                    Path,
                    DeclarationWriter.Write([.. roles]),
                    PeerJson.Default.String,
                    cancellationToken
                )
                .WaitAsync(AnswerLimit, TimeProvider.System, cancellationToken);
            return (node.Name, JsonSerializer.Deserialize(answer, RegistryJson.Default.NodeServices));
        }
        catch (Exception error) when (error is HoldfastException or IOException or TimeoutException)
        {
            return (node.Name, null);
        }
    }
}
