using Holdfast.Cluster.Access;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Settings;
using Holdfast.Management.Repository;
using Holdfast.Management.Settings;
using static Holdfast.Management.Api.Answering;

namespace Holdfast.Management.Api;

/// <summary>What the service is set to, and whether a database would do.</summary>
internal sealed class SettingsOperations(SettingsDesk desk, RepositoryDatabase repository, DatabaseTest test)
{
    /// <summary>Every one of them.</summary>
    public IEnumerable<Operation> All() =>
    [
        Get("/settings", AccessLevel.Viewer, "Returns the settings of the management service.", SettingsJson.Default.ManagementSettings, (_, _) => Task.FromResult(desk.Numbered)),
        Send("PUT", "/settings", AccessLevel.Admin, "Replaces the settings. Omitted settings are reset to their defaults.", SettingsJson.Default.ManagementSettings, ApiJson.Default.Done, async (http, by, settings) =>
            new Done(await desk.PutAsync(settings, by, http.RequestAborted))),
        Send("POST", "/database/test", AccessLevel.Admin, "Tests the connection to a history database without modifying it.", SettingsJson.Default.DatabaseAsked, SettingsJson.Default.DatabaseReport, async (http, _, asked) =>
            await test.TryAsync(asked.Address ?? repository.Options.Address, http.RequestAborted)),
    ];
}
