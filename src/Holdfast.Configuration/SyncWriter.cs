using System.Globalization;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Syncs;
using YamlDotNet.Core.Events;
using YamlDotNet.RepresentationModel;
using static Holdfast.Configuration.DeclarationWriter;

namespace Holdfast.Configuration;

/// <summary>Writes the role of a sync as a <c>kind: Sync</c> document. Defaults are left out.</summary>
public static class SyncWriter
{
    public const string Kind = "Sync";

    public static string Format(SyncMode mode) =>
        mode switch
        {
            SyncMode.Copy => "copy",
            SyncMode.Mirror => "mirror",
            SyncMode.NewerOnly => "newer-only",
            _ => "multi-way",
        };

    /// <summary>The document's values by path, for a diff.</summary>
    internal static IEnumerable<(string Path, string Value)> Flatten(RoleSpec role) =>
        Flatten(Document(role), $"syncs.{role.Name}").Skip(2); // Kind and name cannot change.

    internal static YamlMappingNode Document(RoleSpec role)
    {
        var sync = role.Sync!;
        var usual = new SyncSpec { Mode = sync.Mode, Endpoints = [] };
        var node = new YamlMappingNode
        {
            { "kind", Kind },
            { "name", Scalar(role.Name.Value) },
            { "rule", Format(sync.Mode) },
        };
        if (sync.Mode != SyncMode.MultiWay)
            node.Add("source", Scalar(sync.Endpoints[0].Name));
        var endpoints = new YamlMappingNode();
        foreach (var endpoint in sync.Endpoints)
            endpoints.Add(Scalar(endpoint.Name), Endpoint(endpoint));
        node.Add("endpoints", endpoints);
        if (sync.User is { } user)
            node.Add("user", Scalar(user));
        if (!sync.Exclude.IsEmpty)
            node.Add("exclude", List(sync.Exclude));
        if (sync.KeepVersions != usual.KeepVersions)
            node.Add("keep-versions", Durations.Format(sync.KeepVersions));
        if (sync.KeepSize is { } size)
            node.Add("keep-size", ByteSize.Format(size, "K", "M", "G", "T"));
        if (sync.Brake != usual.Brake)
            node.Add("brake", Brake(sync.Brake));
        if (sync.NumericIds)
            node.Add("numeric-ids", "true");
        if (sync.Locking)
            node.Add("locking", "true");
        foreach (var (key, value) in role.Resources[0].Properties)
        {
            if (key != "run" && !(sync.IsMonitor && (key is "schedule" or "retries")))
                node.Add(key, Property(value));
        }

        AddPlacement(node, role);
        return node;
    }

    private static YamlMappingNode Endpoint(SyncEndpointSpec endpoint)
    {
        var node = new YamlMappingNode { Style = MappingStyle.Flow };
        node.Add(endpoint.Role is null ? "node" : "role", Scalar(endpoint.Role?.Value ?? endpoint.Node!.Value.Value));
        node.Add("path", Scalar(endpoint.Path));
        if (endpoint.User is { } user)
            node.Add("user", Scalar(user));
        return node;
    }

    private static YamlNode Brake(SyncBrakeSpec brake) =>
        brake.Enabled
            ? new YamlMappingNode
            {
                { "max-deletions", brake.MaxDeletions.ToString(CultureInfo.InvariantCulture) },
                { "max-percent", brake.MaxPercent.ToString(CultureInfo.InvariantCulture) },
            }
            : new YamlScalarNode("off");

    private static void AddPlacement(YamlMappingNode node, RoleSpec role)
    {
        var placement = new YamlMappingNode { Style = MappingStyle.Flow };
        if (!role.PreferredOwners.IsEmpty)
            placement.Add("preferred", List(role.PreferredOwners));
        if (role.Affinity is [var company])
            placement.Add("with", Scalar(company.Role.Value));
        if (!role.PossibleOwners.IsEmpty)
            placement.Add("required", List(role.PossibleOwners));
        if (placement.Children.Count > 0)
            node.Add("placement", placement);
        if (role.Failback != JobRoles.DefaultFailback(role))
            node.Add("failback", PolicyText.Format(role.Failback));
        if (role.Desired != DesiredState.Online)
            node.Add("desired", PolicyText.Format(role.Desired));
    }

    private static IEnumerable<(string Path, string Value)> Flatten(YamlNode node, string path) =>
        node switch
        {
            YamlMappingNode map => map.Children.SelectMany(entry => Flatten(entry.Value, $"{path}.{entry.Key}")),
            YamlSequenceNode list => [(path, $"[{string.Join(", ", list.Children)}]")],
            _ => [(path, node.ToString())],
        };
}
