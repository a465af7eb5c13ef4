using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Contracts.Settings;

namespace Holdfast.Management.Settings;

/// <summary>
/// The JSON whose hash is the settings' revision. It omits newer settings that have their default, so that a revision
/// which a client read before an upgrade still matches.
/// </summary>
internal static class SettingsRevision
{
    private static readonly ManagementSettings Defaults = new();

    private static readonly JsonSerializerOptions Options = new(KeptSettingsJson.Default.Options)
    {
        TypeInfoResolver = KeptSettingsJson.Default.WithAddedModifier(OmitNewerDefaults),
    };

    public static JsonTypeInfo<ManagementSettings> Json =>
        (JsonTypeInfo<ManagementSettings>)Options.GetTypeInfo(typeof(ManagementSettings));

    private static void OmitNewerDefaults(JsonTypeInfo type)
    {
        foreach (var property in type.Properties.Where(one => one.Name is "heartbeatUrl" or "heartbeatSeconds"))
            property.ShouldSerialize = (_, value) => !Equals(value, property.Get!(Defaults));
        foreach (var property in type.Properties.Where(one => one.Name is "trustedProxies"))
            property.ShouldSerialize = (_, value) => value is IReadOnlyList<string> { Count: > 0 };
    }
}
