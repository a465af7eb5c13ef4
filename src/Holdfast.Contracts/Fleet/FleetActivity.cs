using System.Text.Json.Serialization;

namespace Holdfast.Contracts.Fleet;

[JsonConverter(typeof(CamelCaseEnum<FleetActivityState>))]
public enum FleetActivityState
{
    Waiting,
    Running,

    /// <summary>It was cancelled, and the machine has not reported its end yet.</summary>
    Cancelling,
}

/// <summary>A backup or restore that has not ended.</summary>
/// <param name="Job">The name of a backup job, or <c>restore</c>.</param>
/// <param name="Since">When it started, or when a waiting restore was requested.</param>
public sealed record FleetActivity(
    string Machine,
    string Job,
    FleetActivityState State,
    DateTimeOffset? Since,
    string Details
);

public sealed record FleetActivityList(IReadOnlyList<FleetActivity> Activities);

/// <param name="Job"><c>restore</c>, <c>backup</c> for all backup jobs, or the name of one.</param>
public sealed record FleetCancelRequest(string Job)
{
    /// <summary>Returns those of a machine's activities that it cancels.</summary>
    /// <exception cref="HoldfastException"><c>fleet.nothing-to-cancel</c>.</exception>
    public IReadOnlyList<FleetActivity> Select(string machine, IEnumerable<FleetActivity> activities) =>
        activities.Where(one => Job == "backup" ? one.Job != "restore" : one.Job == Job).ToList() is [_, ..] found
            ? found
            : throw new HoldfastException(
                ErrorKind.NotFound,
                "fleet.nothing-to-cancel",
                $"Machine {machine} has no waiting or running job '{Job}'.",
                $"It may have ended. See 'holdfast fleet show {machine}'."
            );
}
