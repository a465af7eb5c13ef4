using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Settings;
using Holdfast.Management.Recoveries;
using Holdfast.Management.Repository;
using Holdfast.Management.Settings;

namespace Holdfast.Management.Api;

/// <summary>What the service is set to, and whether a database would do.</summary>
internal sealed class SettingsOperations(
    SettingsDesk desk, RepositoryDatabase repository, DatabaseTest test, FormatGuard format)
{
    /// <summary>Every one of them.</summary>
    public IEnumerable<Operation> All() =>
    [
        SettingsApi.Get.HandledBy((_, _) => Task.FromResult(desk.Numbered)),
        SettingsApi.Put.HandledBy(async (http, by, settings) =>
        {
            if (settings.TrustedProxies.Count > 0)
                await format.RequireAsync("trustedProxies", http.RequestAborted, TrustedProxies.SinceFormat);
            return new Done(await desk.PutAsync(settings, by, http.RequestAborted));
        }),
        SettingsApi.TestDatabase.HandledBy(async (http, _, asked) =>
            await test.TryAsync(asked.Address is { } address ? new RepositoryOptions { Address = address } : repository.Options, http.RequestAborted)),
    ];
}
