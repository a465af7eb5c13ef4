using Holdfast.Cluster.Roles;
using Holdfast.Configuration;

namespace Holdfast.Agent.Resources.Services;

/// <summary><c>service</c>: a service of systemd, which runs on the node that has the role and can be started on no other.</summary>
internal sealed class ServiceResourceType : IResourceType
{
    public const string TypeName = "service";

    internal static readonly TimeSpan DefaultCheckInterval = TimeSpan.FromSeconds(2);

    public string Name => TypeName;

    public IReadOnlyList<PropertyRule> Properties { get; } =
    [
        new("service", PropertyShape.Text, Required: true, "The systemd service, such as nginx or postgresql@15-main. It must be disabled, because the cluster starts it. The unit's Restart= setting is overridden."),
        new("check-interval", PropertyShape.Text, Required: false, "The interval between status checks, from 100ms to 1h. The default is 2s.", InPlace: true),
    ];

    public IEnumerable<SpecProblem> Validate(RoleSpec role, ResourceSpec resource)
    {
        var path = ResourceProperties.PathOf(role, resource, "service");
        foreach (var problem in ResourceProperties.CheckDuration(role, resource, "check-interval", TimeSpan.FromMilliseconds(100), TimeSpan.FromHours(1))) yield return problem;
        if (ServiceUnit.NameOf(resource.Text("service") ?? "") is not { } name) yield return new(path, $"'{resource.Text("service")}' is not the name of a service; write it as systemctl shows it, such as nginx or nginx.service.");
        else if (name.EndsWith("@.service", StringComparison.Ordinal)) yield return new(path, $"{name} is a template; name an instance of it.");
        else if (IsEssential(name)) yield return new(path, $"{name} is required by the node and cannot be part of a role.");
        else if (role.Resources.Any(other => other != resource && other.Type == Name && other.Text("service") is { } text && ServiceUnit.NameOf(text) == name)) yield return new(path, $"{name} is already run by another resource of this role.");
    }

    public async Task<IReadOnlyList<SpecProblem>> CheckOnNodeAsync(RoleSpec role, ResourceSpec resource, NodeCheckContext context, CancellationToken cancellationToken)
    {
        var path = ResourceProperties.PathOf(role, resource, "service");
        var name = ServiceUnit.NameOf(resource.RequiredText("service"))!;
        if (!Environment.IsPrivilegedProcess) return [new(path, $"the agent on node {context.Node} is not root and cannot run systemd services.")];
        if (!ServiceUnit.IsManagerHere) return [new(path, $"node {context.Node} does not run systemd; use the type process.")];

        var unit = await ServiceUnit.FindAsync(name, TimeProvider.System, cancellationToken);
        if (unit is not { LoadState: "loaded" }) return [new(path, $"systemd on node {context.Node} {WhyUnusable(unit, name)}.")];
        if (IsEssential(unit.Id)) return [new(path, $"{name} is an alias of {unit.Id}, which the node itself needs.")];
        if (unit.Id != name && role.Resources.Any(other => other.Type == Name && ServiceUnit.NameOf(other.Text("service") ?? "") == unit.Id))
            return [new(path, $"{name} is an alias of {unit.Id}, which another resource of this role runs.")];
        if (unit.StartsByItself) return [new(path, $"{name} is {unit.FileState} on node {context.Node} and would start at boot outside the cluster's control. Disable it there: systemctl disable --now {name}")];

        var isOurs = context.HeldHere.Any(held => held.Role == role.Name.Value)
            || (context.Present?.Resources.Any(present => present.Type == Name && present.Text("service") is { } text && ServiceUnit.NameOf(text) == name) ?? false);
        return !isOurs && unit.ActiveState is "active" or "activating" or "reloading"
            ? [new(path, $"{name} is already running on node {context.Node} outside any role; stop it there: systemctl stop {name}")]
            : [];
    }

    public IResource Create(ResourceContext context) => new ServiceResource(context, ResourceDigest.Of(this, context.Resource));

    private static bool IsEssential(string name) => name is "holdfast.service" or "dbus.service" or "systemd-journald.service";

    internal static string WhyUnusable(ServiceUnit? unit, string name) => unit?.LoadState switch
    {
        null => "does not respond",
        "not-found" => $"cannot find {name}; install its package",
        "masked" => $"has {name} masked; unmask it: systemctl unmask {name}",
        var state => $"cannot load {name} ({state}); see 'systemctl status {name}' there",
    };
}
