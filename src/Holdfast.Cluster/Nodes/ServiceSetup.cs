using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Nodes;

/// <summary>What one node has installed for a <c>service</c> resource (ADR 180).</summary>
/// <param name="Unit">The unit's real name.</param>
/// <param name="Parts">A digest for each file's path, and the text of <see cref="Package"/> and
/// <see cref="Account"/>.</param>
public sealed record ServiceSetup(string Role, string Resource, string Unit, IReadOnlyDictionary<string, string> Parts)
{
    public const string Package = "package";
    public const string Account = "account";
    public const string AcceptKey = "accept-differences";

    /// <summary>Returns a test for the parts that may differ: those accepted, and those that the role brings.</summary>
    public static Func<string, bool> Ignored(RoleSpec role, ResourceSpec service)
    {
        var accepted = service.Properties.GetValueOrDefault(AcceptKey);
        List<string?> ignored = [accepted?.Text, .. accepted?.Items ?? []];
        foreach (var resource in role.Resources)
        {
            if (resource.Type == "disk")
                ignored.Add(resource.Properties.GetValueOrDefault("target")?.Text);
            if (resource.Type == "files")
                ignored.AddRange(resource.Properties.GetValueOrDefault("files")?.Entries?.Keys ?? []);
        }

        var folders = ignored.Where(one => one is { Length: > 0 }).Select(one => one!.TrimEnd('/') + "/").ToList();
        return part => folders.Exists(folder => $"{part}/".StartsWith(folder, StringComparison.Ordinal));
    }

    public bool Equals(ServiceSetup? other) =>
        other is not null
        && (Role, Resource, Unit, Parts.Count) == (other.Role, other.Resource, other.Unit, other.Parts.Count)
        && Parts.All(part => other.Parts.GetValueOrDefault(part.Key) == part.Value);

    public override int GetHashCode() => HashCode.Combine(Role, Resource, Unit);
}
