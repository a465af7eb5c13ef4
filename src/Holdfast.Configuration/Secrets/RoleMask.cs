using System.Collections.Immutable;
using Holdfast.Cluster.Roles;

namespace Holdfast.Configuration.Secrets;

/// <summary>Masks the secrets in a role, for readers below administrator.</summary>
public static class RoleMask
{
    public static RoleSpec Of(RoleSpec role) => role with { Resources = [.. role.Resources.Select(Of)] };

    public static SpecChange Of(SpecChange change)
    {
        return new(change.Path, Mask(change.Before), Mask(change.After));

        string? Mask(string? value) =>
            value is null ? null
            : change.Path.Contains($".{EnvironmentValues.Key}.", StringComparison.Ordinal) ? SecretText.Masked
            : SecretText.MaskCommand(value);
    }

    private static ResourceSpec Of(ResourceSpec resource) =>
        resource with
        {
            Properties = resource.Properties.SetItems(
                resource.Properties.Select(property =>
                    KeyValuePair.Create(property.Key, Of(property.Key, property.Value))
                )
            ),
            Probes = [.. resource.Probes.Select(Of)],
            Idle = resource.Idle is { } idle ? Of(idle) : null,
        };

    private static ProbeSpec Of(ProbeSpec probe) =>
        probe with
        {
            Target = probe.Target is { } target ? SecretText.Mask(target) : null,
            Command = [.. SecretText.MaskArguments(probe.Command)],
        };

    private static PropertyValue Of(string property, PropertyValue value) =>
        value switch
        {
            { Text: { } text } => PropertyValue.Of(SecretText.MaskCommand(text)),
            { Items: { } items } => PropertyValue.Of(SecretText.MaskArguments(items)),
            _ => PropertyValue.Of(
                (value.Entries ?? ImmutableSortedDictionary<string, string>.Empty).Select(entry =>
                    KeyValuePair.Create(entry.Key, Of(property, entry.Key, entry.Value))
                )
            ),
        };

    private static string Of(string property, string key, string value) =>
        property switch
        {
            EnvironmentValues.Key => EnvironmentValues.IsReference(key) ? value : SecretText.Masked,
            "files" => SecretText.Masked,
            _ => SecretText.IsSecret(key, value) ? SecretText.Masked : SecretText.Mask(value),
        };
}
