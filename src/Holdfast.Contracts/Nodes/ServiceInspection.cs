namespace Holdfast.Contracts.Nodes;

/// <summary>What it takes for a role to run a systemd service.</summary>
/// <param name="Unit">The unit's real name. Disabling a unit can remove its aliases.</param>
/// <param name="DisableOn">The nodes on which it runs or starts by itself.</param>
/// <param name="Probe">The proposed target of a TCP probe, as <c>host:port</c>.</param>
/// <param name="Notes">What to know before creating the role.</param>
public sealed record ServiceInspection(
    string Unit,
    IReadOnlyList<string> DisableOn,
    string? Probe,
    IReadOnlyList<string> Notes
)
{
    /// <summary>Gets a probe that suits the service better than <see cref="Probe"/>.</summary>
    public CommandProbe? CommandProbe { get; init; }

    /// <summary>Gets the nodes on which only a role can start it.</summary>
    public IReadOnlyList<string>? GatedOn { get; init; }
}
