using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Coverage;
using Holdfast.Contracts.Databases;
using Holdfast.Contracts.Deployment;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Keys;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Contracts.Recoveries;
using Holdfast.Contracts.Settings;
using Holdfast.Contracts.Syncs;
using Holdfast.Contracts.Users;

namespace Holdfast.Contracts;

/// <summary>Finds the generated serializer of a request or response type.</summary>
public static class ContractJson
{
    /// <summary>Gets the serializer contexts. Lazy, so that a command loads only those that it needs.</summary>
    public static IEnumerable<JsonSerializerContext> Contexts
    {
        get
        {
            yield return ApiJson.Default;
            yield return RestJson.Default;
            yield return PolicyJson.Default;
            yield return ComplianceJson.Default;
            yield return AlertApiJson.Default;
            yield return SettingsJson.Default;
            yield return SignInJson.Default;
            yield return RecoveryJson.Default;
            yield return DeploymentJson.Default;
            yield return SyncJson.Default;
            yield return Secrets.SecretJson.Default;
            yield return DatabaseJson.Default;
            yield return Fleet.FleetJson.Default;
            yield return DisasterRecoveryJson.Default;
            yield return CoverageJson.Default;
            yield return Reports.ReportJson.Default;
            yield return KeysJson.Default;
        }
    }

    public static JsonTypeInfo Of(Type type) =>
        Contexts.Select(context => context.GetTypeInfo(type)).FirstOrDefault(info => info is not null)
        ?? throw new InvalidOperationException($"Add [JsonSerializable] for {type} to ApiJson or RestJson.");

    public static JsonTypeInfo<T> Of<T>() => Cache<T>.Info ??= (JsonTypeInfo<T>)Of(typeof(T));

    private static class Cache<T>
    {
        public static JsonTypeInfo<T>? Info { get; set; }
    }
}
