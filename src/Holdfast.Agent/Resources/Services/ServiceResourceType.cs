using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Linux.Accounts;

namespace Holdfast.Agent.Resources.Services;

/// <summary><c>service</c>: a systemd service that runs on the role's owner, and can start on no other node.</summary>
internal sealed class ServiceResourceType : IResourceType
{
    public const string TypeName = "service";
    public const string ConfigFilesKey = "config-files";
    public const string ConfigTestKey = "config-test";
    public const string ProbeUserKey = "probe-user";

    /// <summary>The record format that has all keys but <c>service</c> and <c>check-interval</c>.</summary>
    public const int NewKeysFormat = 5;

    internal static readonly TimeSpan DefaultCheckInterval = TimeSpan.FromSeconds(2);

    public string Name => TypeName;

    public IReadOnlyList<PropertyRule> Properties { get; } =
    [
        new(
            "service",
            PropertyShape.Text,
            Required: true,
            "The systemd service, such as nginx or postgresql@15-main. It must be disabled, because the cluster "
                + "starts it. The unit's Restart= setting is overridden."
        ),
        new(
            "check-interval",
            PropertyShape.Text,
            Required: false,
            "The interval between status checks, from 100ms to 1h. The default is 2s.",
            InPlace: true
        ),
        new(
            ConfigFilesKey,
            PropertyShape.Phrases,
            Required: false,
            "Further files and directories that must be the same on all possible owners.",
            InPlace: true
        ),
        new(
            ServiceSetup.AcceptKey,
            PropertyShape.Phrases,
            Required: false,
            "The files and directories that may differ between possible owners, and the words package and account.",
            InPlace: true
        ),
        new(
            ConfigTestKey,
            PropertyShape.List,
            Required: false,
            "The command with which a rehearsal checks the configuration, as root. Common services have a default.",
            InPlace: true
        ),
        new(
            ProbeUserKey,
            PropertyShape.Text,
            Required: false,
            "The account that runs the command probes. The default is nobody.",
            InPlace: true
        ),
    ];

    public IEnumerable<(string Key, int Format)> NewerKeysOf(ResourceSpec resource) =>
        resource.Properties.Keys.Except(["service", "check-interval"]).Select(key => (key, NewKeysFormat));

    /// <summary>The unit that a resource names; null for other types.</summary>
    public static string? UnitOf(ResourceSpec resource) =>
        resource.Type == TypeName ? ServiceUnit.NameOf(resource.Text("service") ?? "") : null;

    /// <summary>Reads a loaded unit on this node, or else says why there is none.</summary>
    public static async Task<(ServiceFacts? Facts, string? Problem)> LoadAsync(
        string name,
        NodeName node,
        CancellationToken cancellationToken
    )
    {
        if (!Environment.IsPrivilegedProcess)
            return (null, $"the agent on node {node} is not root and cannot run systemd services.");
        if (!Systemd.IsRunning)
            return (null, $"node {node} does not run systemd; use the type process.");
        try
        {
            var systemd = new Systemd(TimeProvider.System);
            var unit = await systemd.ShowAsync(name, cancellationToken);
            return ServiceRules.WhyNotLoaded(unit) is { } cause
                ? (null, $"systemd on node {node} {cause}")
                : (await ServiceFacts.ReadAsync(systemd, unit, cancellationToken), null);
        }
        catch (IOException error)
        {
            return (null, $"{name} could not be checked on node {node}: {error.Message}.");
        }
    }

    public IEnumerable<SpecProblem> Validate(RoleSpec role, ResourceSpec resource)
    {
        var path = ResourceProperties.PathOf(role, resource, "service");
        var (shortest, longest) = (TimeSpan.FromMilliseconds(100), TimeSpan.FromHours(1));
        foreach (var problem in ResourceProperties.CheckDuration(role, resource, "check-interval", shortest, longest))
            yield return problem;
        foreach (var file in resource.Phrases(ConfigFilesKey).Where(file => !IsPlainPath(file)))
            yield return new(
                ResourceProperties.PathOf(role, resource, ConfigFilesKey),
                $"'{file}' is not the absolute path of a file or directory."
            );
        var accepted = resource.Phrases(ServiceSetup.AcceptKey).Except([ServiceSetup.Package, ServiceSetup.Account]);
        foreach (var part in accepted.Where(part => !IsPlainPath(part)))
            yield return new(
                ResourceProperties.PathOf(role, resource, ServiceSetup.AcceptKey),
                $"'{part}' is neither an absolute path, nor the word package or account."
            );
        if (resource.Properties.ContainsKey(ConfigTestKey) && resource.List(ConfigTestKey).IsEmpty)
            yield return new(
                ResourceProperties.PathOf(role, resource, ConfigTestKey),
                "is empty; give the program and its arguments."
            );
        if (ServiceRules.WhyInvalid(resource.Text("service") ?? "") is { } invalid)
            yield return new(path, invalid);
        else if (role.Resources.Any(other => other != resource && UnitOf(other) == UnitOf(resource)))
            yield return new(path, $"{UnitOf(resource)} is already run by another resource of this role.");
    }

    public async Task<IReadOnlyList<SpecProblem>> CheckOnNodeAsync(
        RoleSpec role,
        ResourceSpec resource,
        NodeCheckContext context,
        CancellationToken cancellationToken
    )
    {
        var name = UnitOf(resource)!;
        var (facts, problem) = await LoadAsync(name, context.Node, cancellationToken);
        if (facts is not null)
            problem = WhyRefused(name, facts, role, context);
        if (problem is null && resource.Text(ProbeUserKey) is { } user && Account.Find(user) is null)
            return
            [
                new(
                    ResourceProperties.PathOf(role, resource, ProbeUserKey),
                    $"node {context.Node} has no account '{user}'; create it there or name another."
                ),
            ];
        return problem is null ? [] : [new(ResourceProperties.PathOf(role, resource, "service"), problem)];
    }

    public IResource Create(ResourceContext context) =>
        new ServiceResource(context, ResourceDigest.Of(this, context.Resource));

    private static bool IsPlainPath(string text) => text is ['/', _, ..] && !text.Any(char.IsControl);

    internal static string? WhyRefused(string name, ServiceFacts facts, RoleSpec role, NodeCheckContext context)
    {
        var (unit, node) = (facts.Unit, context.Node);
        if (unit.Id != name && role.Resources.Any(other => UnitOf(other) == unit.Id))
            return $"{name} is an alias of {unit.Id}, which another resource of this role runs.";

        // A role that has the unit stays editable. Its problems are reported as warnings.
        if (context.Present?.Resources.Any(present => UnitOf(present) == name) == true)
            return null;
        if (ServiceRules.WhyUnsuitable(facts) is { } unsuitable)
            return unsuitable;

        var disable = $"systemctl disable --now {string.Join(' ', [.. facts.Triggers, unit.Id])}";
        if (unit.IsEnabled && unit.Id != name)
            return $"{name} is an alias, which disabling the unit can remove. Use {unit.Id} instead.";
        if (unit.IsEnabled)
            return $"{name} is enabled on node {node}, but only its role may start it. Disable it there: {disable}";
        if (facts.Triggers is [var trigger, ..])
            return $"{trigger} activates {name} on node {node}. Disable both there: {disable}";
        if (!unit.IsActive || context.HeldHere.Any(held => held.Role == role.Name.Value))
            return null;
        return facts.IsGranted
            ? $"another role runs {name} on node {node}; remove it from that role first."
            : $"{name} is already running on node {node} outside any role; stop it there: systemctl stop {name}";
    }
}
