using System.Text.Json.Serialization;

namespace Holdfast.Contracts.Policies;

/// <summary>The status of a policy. It is not part of <see cref="Policy"/>, whose readers reject unknown fields.</summary>
/// <param name="Reason">The cause of the status. For an active or suspended policy, a note or null.</param>
/// <param name="Job">The job that the reason is about, if any.</param>
/// <param name="Fleet">The machines of each fleet item; null without fleet items.</param>
public sealed record PolicyStatusInfo(
    string Policy,
    PolicyStatus Status,
    string? Reason = null,
    string? Job = null,
    IReadOnlyList<PolicyFleetMatch>? Fleet = null
)
{
    /// <summary>Gets the jobs whose update or deletion waits for confirmation; absent if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Unconfirmed { get; init; }
}
