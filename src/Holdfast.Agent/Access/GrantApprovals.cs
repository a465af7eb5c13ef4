using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using Holdfast.Cluster.Access;
using Holdfast.Contracts;
using Holdfast.Contracts.Approvals;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Settings;
using Holdfast.Hosting;
using Holdfast.Store;
using Holdfast.Store.Registry;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Agent.Access;

/// <summary>
/// Applies approvals to accounts and certificates with an admin grant: their requests go through the management
/// service, which judges them like any other. Root and nodes need no approval.
/// </summary>
internal static partial class GrantApprovals
{
    private const string SettingsKey = RegistryKeys.Management + "settings";

    /// <summary>Whether the management service must judge the request.</summary>
    /// <exception cref="HoldfastException">Code <c>approval.unsupported</c>, or the store is unavailable.</exception>
    public static async Task<bool> AppliesAsync(HttpContext http, Contract contract, Caller caller, IClusterStore store)
    {
        if (contract.Acts.IsEmpty || caller is not { Level: AccessLevel.Admin, Subjects: [_, ..] })
            return false;

        // A disaster recovery cannot wait for a console that may be gone, and a manifest job has nobody to ask.
        if (RecoveryLabel().IsMatch(caller.Who) || await GrantsRecoveryAsync(http, contract))
            return false;
        var settings = await ReadSettingsAsync(store, http.RequestAborted);
        if (contract.Acts.FirstOrDefault(act => act.NeedsApproval(settings)) is not { } needed)
            return false;
        return HasRestRoute(contract) ? true : throw Unsupported(needed, caller);
    }

    private static bool HasRestRoute(Contract contract) =>
        ContractCatalog.All.Any(other =>
            other.Servers.HasFlag(ApiServers.Rest) && other.Method == contract.Method && other.RestPath == contract.Path
        );

    private static async Task<bool> GrantsRecoveryAsync(HttpContext http, Contract contract) =>
        contract.ToString() == AccessApi.Grant.ToString()
        && await RequestValidator.PeekJsonAsync(http) is JsonObject grant
        && grant["subject"]?.ToString().StartsWith("certificate:", StringComparison.Ordinal) == true
        && RecoveryLabel().IsMatch($"certificate {grant["label"]}");

    private static async Task<SecondPersonSettings> ReadSettingsAsync(
        IClusterStore store,
        CancellationToken cancellationToken
    ) =>
        (await store.ReadAsync(SettingsKey, cancellationToken)).Records.TryGetValue(SettingsKey, out var record)
            ? JsonSerializer
                .Deserialize(record.Value.Span, ApprovalSettingsJson.Default.ManagementSettings)!
                .SecondPerson
            : new();

    private static HoldfastException Unsupported(DestructiveAct act, Caller caller) =>
        new(
            ErrorKind.Forbidden,
            "approval.unsupported",
            $"The action {act.Name} needs a second administrator, and {caller.Who} cannot request approval with this command.",
            "Request it in the console or the REST API, or run the command as root on a node."
        );

    [GeneratedRegex(@"^certificate recovery-[0-9a-f]{8}\z")]
    private static partial Regex RecoveryLabel();
}

/// <summary>Reads the stored settings, to which a newer version may have added fields.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(ManagementSettings))]
internal sealed partial class ApprovalSettingsJson : JsonSerializerContext;
