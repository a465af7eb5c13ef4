using System.Text.Json.Serialization;
using Holdfast.Cluster.Planning;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.DisasterRecovery.Appliances;
using Holdfast.DisasterRecovery.Sites;

namespace Holdfast.DisasterRecovery.Drills;

/// <param name="RpoSeconds">The snapshot's age when the drill began.</param>
internal sealed record DrillItem(string Item, string Kind, string Snapshot, double RpoSeconds);

/// <summary>The result of a drill, as it is saved.</summary>
/// <param name="Error">Why no role was checked.</param>
internal sealed record DrillReport(
    string Cluster,
    DateTimeOffset Started,
    IReadOnlyList<DrillItem> Items,
    IReadOnlyList<RoleResult> Roles,
    string? Error
)
{
    public const int CurrentVersion = 1;

    private const string NothingTested = "No service was tested, because none of your roles is set to online.";

    public int Version { get; init; } = CurrentVersion;

    /// <summary>Gets the plan's warnings, which name the roles and volumes that were not tested.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    public bool Passed => Error is null && Roles.All(role => role.Problem is null);

    /// <summary>Gets the time until the last role was online; null unless the drill passed.</summary>
    public double? RtoSeconds => Passed ? Roles.Max(role => role.RtoSeconds) : null;

    /// <summary>Gets the age of the oldest snapshot.</summary>
    public double RpoSeconds => Items.Max(item => item.RpoSeconds);

    public static DrillReport Of(
        RecoveryPlan plan,
        DateTimeOffset started,
        IReadOnlyList<RoleResult> roles,
        string? error
    ) =>
        new(
            plan.Cluster,
            started,
            [
                .. plan.Snapshots.Select(one => new DrillItem(
                    one.Item,
                    one.Kind,
                    one.ListedId ?? one.Id,
                    Math.Round((started - one.Time).TotalSeconds)
                )),
            ],
            roles,
            error ?? (roles.All(one => one.Role == ClusterStop.ExemptRole.Value) ? NothingTested : null)
        )
        {
            Warnings = plan.Warnings,
        };

    public IEnumerable<string> Lines() =>
        [
            .. Items.Select(item => $"RPO of {item.Item} ({item.Kind}): {Show(item.RpoSeconds)}"),
            .. Roles.Select(role =>
                role is { Problem: null, RtoSeconds: { } seconds }
                    ? $"RTO of role {role.Role}: {Show(seconds)}"
                    : $"Role {role.Role} is not online: {role.Problem}"
            ),
        ];

    private static string Show(double seconds) => PlanText.Approximate(TimeSpan.FromSeconds(seconds));
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, WriteIndented = true)]
[JsonSerializable(typeof(DrillReport))]
[JsonSerializable(typeof(Appliance))]
internal sealed partial class DrillJson : JsonSerializerContext;
