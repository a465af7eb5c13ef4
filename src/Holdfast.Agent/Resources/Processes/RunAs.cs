using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Configuration.Secrets;

namespace Holdfast.Agent.Resources.Processes;

/// <summary>As whom, where and with which variables the commands of a resource run: its processes, scripts and command probes alike.</summary>
/// <param name="User">The account. Never root unless somebody wrote <c>user: root</c>.</param>
/// <param name="Directory">The working directory; null is <c>/</c>.</param>
/// <param name="Environment">Variables as <c>NAME=value</c>; the leash adds the role, the resource, the epoch and the unit.</param>
public sealed record RunAs(string User, string? Directory, string[] Environment)
{
    /// <summary>Gets the account used when none is named: nobody, or the only one there is when the node does not run as root (<c>holdfast dev</c>).</summary>
    public static string DefaultUser { get; } = System.Environment.IsPrivilegedProcess ? "nobody" : System.Environment.UserName;

    /// <summary>Gets the variables whose values are sealed secrets.</summary>
    private string[] Sealed { get; init; } = [];

    /// <summary>Reads it from a declaration, without the variables that refer to secrets.</summary>
    public static RunAs Of(ResourceSpec resource, NodeName node) => new(
        resource.Text("user") ?? resource.Text(Services.ServiceResourceType.ProbeUserKey) ?? DefaultUser,
        resource.Text("directory"),
        [$"HOLDFAST_NODE={node}", .. EnvironmentValues.LiteralsOf(resource).Select(variable => $"{variable.Key}={variable.Value}")]);

    /// <summary>Reads it with all variables, to start a program.</summary>
    /// <exception cref="HoldfastException">Code <c>resource.secret-unavailable</c>.</exception>
    internal static async Task<RunAs> OpenAsync(ResourceSpec resource, NodeName node, OpenSecret? secrets, CancellationToken cancellationToken) =>
        Of(await SecretReferences.ResolveAsync(resource, secrets, cancellationToken), node) with { Sealed = [.. EnvironmentValues.ReferencesOf(resource).Select(reference => reference.Variable)] };

    /// <summary>Removes the secrets among its variables from what its program printed, before that goes into a status, event or log.</summary>
    internal string Redact(string output) => SecretText.Redact(
        output, Environment.Select(variable => variable.Split('=', 2))
            .Where(pair => Sealed.Contains(pair[0]) || (pair[0] != "HOLDFAST_NODE" && SecretText.MayBeSecret(pair[0], pair[1]))).Select(pair => KeyValuePair.Create(pair[0], pair[1])));

    internal static PropertyRule[] Rules { get; } =
    [
        new("user", PropertyShape.Text, Required: false, $"The account to run as. The default is nobody; root must be set explicitly."),
        new("directory", PropertyShape.Text, Required: false, "The working directory, an absolute path. The default is /."),
        new("environment", PropertyShape.Map, Required: false, "Variables added to a minimal environment. A value is a string, or { secret: NAME } for a sealed secret. Names starting with HOLDFAST_ are reserved."),
        Names.ComputerName.Rule,
    ];

    internal static IEnumerable<SpecProblem> Validate(RoleSpec role, ResourceSpec resource)
    {
        foreach (var problem in ResourceProperties.CheckAbsolutePath(role, resource, "directory")) yield return problem;
        foreach (var problem in Names.ComputerName.Validate(role, resource)) yield return problem;
        foreach (var (name, secret) in EnvironmentValues.ReferencesOf(resource))
        {
            var path = ResourceProperties.PathOf(role, resource, $"environment.{name}");
            if (!EntityName.IsValid(secret)) yield return new(path, "does not name a secret; use 1 to 63 of a-z, 0-9 and '-'.");
            if (resource.Map("environment").ContainsKey(name)) yield return new(path, "has both a value and a secret; remove one of them.");
        }

        foreach (var (name, value) in EnvironmentValues.LiteralsOf(resource).Select(variable => (variable.Key, variable.Value)).Concat(EnvironmentValues.ReferencesOf(resource)))
        {
            var path = ResourceProperties.PathOf(role, resource, $"environment.{name}");
            if (name.StartsWith("HOLDFAST_", StringComparison.Ordinal)) yield return new(path, "names starting with HOLDFAST_ are reserved; choose another name.");
            else if (!IsVariableName(name)) yield return new(path, $"'{name}' is not a variable name; use letters, digits and '_', not starting with a digit.");
            if (value.Contains('\0', StringComparison.Ordinal)) yield return new(path, "contains a NUL character, which is not allowed in an environment variable.");
        }
    }

    private static bool IsVariableName(string name) =>
        name.Length > 0 && !char.IsAsciiDigit(name[0]) && name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '_');
}
