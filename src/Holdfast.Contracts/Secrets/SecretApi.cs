using System.Text.Json.Serialization;
using Holdfast.Contracts.Nodes;
using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Contracts.Secrets;

/// <summary>The operations on the sealed secrets that configurations refer to. REST returns no value.</summary>
public static class SecretApi
{
    private static readonly ApiGroup Group = new(ApiArea.Cluster, ApiServers.All);

    public static Contract<SecretList> List => new(Group, "/secrets", "Lists sealed secrets and where they are used.");

    public static Contract<SecretValue, Done> Put =>
        new(Group, "PUT /secrets/{name}", Configures, [], "Encrypts and saves a secret, or replaces its value.")
        {
            HidesBody = true,
        };

    public static Contract<ManagementSecret> Open =>
        new(Group, "/secrets/{name}", "Decrypts a secret, for a configuration file that refers to it.", Reveals)
        {
            Servers = ApiServers.NodeSocket,
        };

    public static Contract<Done> Delete =>
        new(Group, "DELETE /secrets/{name}", Configures, [], "Deletes a secret that no role or job uses.");
}

public sealed record SecretList(IReadOnlyList<SecretInfo> Secrets);

/// <param name="UsedBy">The roles and jobs that refer to it.</param>
public sealed record SecretInfo(string Name, IReadOnlyList<string> UsedBy);

public sealed record SecretValue(string Value)
{
    public const int MaxBytes = 16 << 10;

    public override string ToString() => nameof(SecretValue);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(SecretList))]
[JsonSerializable(typeof(SecretValue))]
public sealed partial class SecretJson : JsonSerializerContext;
