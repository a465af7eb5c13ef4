using Holdfast.Cluster.Roles;
using Holdfast.Configuration.Secrets;

namespace Holdfast.Agent.Resources;

/// <summary>Decrypts a secret that an environment variable refers to; null if there is none.</summary>
public delegate Task<string?> OpenSecret(string name, CancellationToken cancellationToken);

/// <summary>Replaces references to secrets with their values, just before a program starts.</summary>
internal static class SecretReferences
{
    public const string UnavailableCode = "resource.secret-unavailable";

    /// <summary>The resource with only literal variables. It must not be stored, shown or sent to another node.</summary>
    /// <exception cref="HoldfastException">Code <c>resource.secret-unavailable</c>.</exception>
    public static async Task<ResourceSpec> ResolveAsync(
        ResourceSpec resource,
        OpenSecret? open,
        CancellationToken cancellationToken
    )
    {
        if (!EnvironmentValues.ReferencesOf(resource).Any())
            return resource;
        var values = EnvironmentValues.LiteralsOf(resource).ToDictionary();
        foreach (var (variable, secret) in EnvironmentValues.ReferencesOf(resource))
        {
            string? value;
            try
            {
                value = open is null ? null : await open(secret, cancellationToken);
            }
            catch (HoldfastException error)
            {
                throw Unavailable(variable, secret, $"cannot be read: {error.Message}");
            }

            values[variable] = value ?? throw Unavailable(variable, secret, "does not exist.");
        }

        return resource with
        {
            Properties = resource.Properties.SetItem(EnvironmentValues.Key, PropertyValue.Of(values)),
        };
    }

    private static HoldfastException Unavailable(string variable, string secret, string problem) =>
        new(
            ErrorKind.Conflict,
            UnavailableCode,
            $"Variable {variable} refers to secret {secret}, which {problem}",
            $"Set it with 'holdfast secret set {secret}'."
        );
}
