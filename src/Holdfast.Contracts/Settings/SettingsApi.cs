using Holdfast.Contracts.Nodes;
using static Holdfast.Contracts.Approvals.DestructiveActs;
using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Contracts.Settings;

/// <summary>The operations on the settings of the management service.</summary>
public static class SettingsApi
{
    private static readonly ApiGroup Group = new(ApiArea.Settings, ApiServers.Rest);

    public static Contract<ManagementSettings> Get =>
        new(Group, "/settings", "Returns the settings of the management service.");

    public static Contract<ManagementSettings, Done> Put =>
        new(
            Group,
            "PUT /settings",
            Configures | Deletes,
            [SecondPersonLoosen, HistoryShorten],
            "Replaces the settings. Omitted settings are reset to their defaults."
        );

    public static Contract<DatabaseAsked, DatabaseReport> TestDatabase =>
        new(
            Group,
            "POST /database/test",
            Reveals,
            [],
            "Tests the connection to a history database without modifying it."
        );
}
