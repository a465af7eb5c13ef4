using System.Globalization;
using System.Net;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;

namespace Holdfast.Agent.Resources.OpenCluster;

/// <summary><c>ocf</c>: anything that an agent of the Open Cluster Framework can start, stop and monitor. Agents run as root, as they are written to.</summary>
internal sealed class OcfResourceType : IResourceType
{
    public const string TypeName = "ocf";

    internal static readonly TimeSpan DefaultCheckInterval = TimeSpan.FromSeconds(10);

    public string Name => TypeName;

    public IReadOnlyList<PropertyRule> Properties { get; } =
    [
        new("agent", PropertyShape.Text, Required: true, "The agent as ocf:PROVIDER:NAME, such as ocf:heartbeat:IPaddr2. It runs as root."),
        new("parameters", PropertyShape.Map, Required: false, "The agent's parameters, as listed by its meta-data action."),
        new("outside", PropertyShape.Text, Required: false,
            "What the leash must undo, besides killing processes, when the node's lease expires: none, address, mount or stop. stop runs the agent's stop action; if that is too slow, the node is reset. The default is built in for common agents, and stop for all others."),
        Names.ComputerName.Rule,
        new("check-interval", PropertyShape.Text, Required: false, "The interval between monitor actions, from 100ms to 1h. The default is 10s.", InPlace: true),
        new("fence", PropertyShape.Text, Required: false, "How a lost owner is fenced before failover: operator, power or lease, as for the disk type. The default is operator for storage agents (such as Filesystem, LVM-activate, ZFS and mdraid) and lease for others.", InPlace: true),
    ];

    public IEnumerable<SpecProblem> Validate(RoleSpec role, ResourceSpec resource)
    {
        string At(string property) => ResourceProperties.PathOf(role, resource, property);
        foreach (var problem in ResourceProperties.CheckDuration(role, resource, "check-interval", TimeSpan.FromMilliseconds(100), TimeSpan.FromHours(1))) yield return problem;
        foreach (var problem in ResourceProperties.CheckChoice(role, resource, "outside", OcfEffects.All)) yield return problem;
        foreach (var problem in ResourceProperties.CheckChoice(role, resource, "fence", "operator", "power", "lease")) yield return problem;
        foreach (var problem in Names.ComputerName.Validate(role, resource)) yield return problem;
        foreach (var (name, value) in resource.Map("parameters"))
        {
            if (name.Length == 0 || !name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '_')) yield return new(At($"parameters.{name}"), $"'{name}' is not a valid parameter name; use letters, digits and '_'.");
            if (value.Contains('\0', StringComparison.Ordinal)) yield return new(At($"parameters.{name}"), "contains a NUL character, which is not allowed in an environment variable.");
        }

        if (OcfAgent.TryParse(resource.Text("agent") ?? "") is not { } agent)
        {
            yield return new(At("agent"), $"'{resource.Text("agent")}' is not an agent; write ocf:PROVIDER:NAME, such as ocf:heartbeat:IPaddr2.");
            yield break;
        }

        var effect = OcfEffects.Of(resource, agent);
        if (OcfEffects.ParameterOf(resource, agent) is not { } parameter) yield break;
        var given = OcfEffects.ValueOf(resource, agent);
        if (given is null)
            yield return new(At($"parameters.{parameter}"), $"is missing; the leash needs it to know which {effect} to remove when the lease expires.");
        else if (effect == OcfEffects.Address && !IPAddress.TryParse(given, out _))
            yield return new(At($"parameters.{parameter}"), $"'{given}' is not an address.");
        else if (effect == OcfEffects.Mount && (!given.StartsWith('/') || given.TrimEnd('/').Length == 0))
            yield return new(At($"parameters.{parameter}"), $"'{given}' is not the absolute path of a directory below /.");
    }

    public async Task<IReadOnlyList<SpecProblem>> CheckOnNodeAsync(RoleSpec role, ResourceSpec resource, NodeCheckContext context, CancellationToken cancellationToken)
    {
        string At(string property) => ResourceProperties.PathOf(role, resource, property);
        var agent = OcfAgent.TryParse(resource.RequiredText("agent"))!;
        var (metadata, complaint) = await OcfMetadata.OfAsync(agent, TimeProvider.System, cancellationToken);
        if (metadata is null) return [new(At("agent"), $"{complaint} (node {context.Node}).")];

        var problems = new List<SpecProblem>();
        var given = resource.Map("parameters");
        foreach (var (name, value) in given)
        {
            if (!metadata.Parameters.TryGetValue(name, out var parameter)) problems.Add(new(At($"parameters.{name}"), NearestName.Sentence($"parameter of {agent}", name, metadata.Parameters.Keys)));
            else if (parameter.Type == "integer" && !long.TryParse(value, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out _)) problems.Add(new(At($"parameters.{name}"), $"is '{value}'; {agent} expects an integer."));
            else if (parameter.Type == "boolean" && value.ToLowerInvariant() is not ("yes" or "no" or "true" or "false" or "1" or "0" or "on" or "off" or "ja")) problems.Add(new(At($"parameters.{name}"), $"is '{value}'; {agent} expects yes or no."));
        }

        foreach (var missing in metadata.Parameters.Values.Where(parameter => parameter.Required && string.IsNullOrEmpty(parameter.Default) && !given.ContainsKey(parameter.Name)))
            problems.Add(new(At($"parameters.{missing.Name}"), $"is missing; {agent} needs it{(missing.Help.Length > 0 ? $": {missing.Help}" : "")}."));
        foreach (var action in (string[])["start", "stop", "monitor"])
        {
            if (!metadata.Actions.ContainsKey(action)) problems.Add(new(At("agent"), $"{agent} has no action {action}, which every resource needs (node {context.Node})."));
        }

        return problems;
    }

    public IResource Create(ResourceContext context) => new OcfResource(context, ResourceDigest.Of(this, context.Resource));
}
