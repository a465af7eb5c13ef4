using System.Text.Json;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Configuration;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Doors;

/// <summary>The hosts under which users reach the console.</summary>
/// <param name="UrlHost">That of the setting <c>consoleAddress</c>.</param>
/// <param name="Virtual">The addresses of the management role.</param>
/// <param name="Nodes">The names and addresses of the members.</param>
internal sealed record ConsoleAddresses(string? UrlHost, IReadOnlyList<string> Virtual, IReadOnlyList<string> Nodes)
{
    /// <param name="settings">The management service's settings, if it has saved any.</param>
    public static ConsoleAddresses Of(ClusterView view, JsonElement? settings) =>
        new(
            settings?.TryGetProperty("consoleAddress", out var url) == true
            && Uri.TryCreate(url.ToString(), UriKind.Absolute, out var uri)
                ? uri.IdnHost
                : null,
            [
                .. from resource in view.Roles.GetValueOrDefault(ManagementRole.Name).Value?.Resources ?? []
                where resource.Type == "ip-address"
                select resource.Text("address")?.Split('/')[0] ?? "",
            ],
            [
                .. view
                    .Nodes.Values.Select(node => node.Value)
                    .Where(node => node is { Kind: NodeKind.Member, Intent: not NodeIntent.Evicted })
                    .SelectMany(node => new[] { node.Name.Value, node.Address }),
            ]
        );
}
