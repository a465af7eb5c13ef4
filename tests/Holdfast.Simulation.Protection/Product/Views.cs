using Holdfast.Contracts.Policies;
using Holdfast.Management.Alerts;
using Holdfast.Management.Coverage;

namespace Holdfast.Simulation.Protection.Product;

/// <summary>What the service shows at one time.</summary>
/// <param name="Listed">The locations of the vaults that it has just listed.</param>
/// <param name="Closed">The messages that it has just sent about closed alerts.</param>
internal sealed record Views(
    IReadOnlyList<string> Listed,
    CoverageResult Coverage,
    IReadOnlyList<ThingCompliance> Items,
    IReadOnlyList<PolicyStatusInfo> Statuses,
    AlertState Alerts,
    IReadOnlyList<AlertMessage> Closed
);
