using System.Collections.Immutable;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Management.Alerts.Sources;

/// <summary>Reports virtual machines that are paused or do not answer. Pure.</summary>
internal static class VmSignals
{
    public const string Source = "vms";
    public const int SinceFormat = 3;

    /// <param name="hasOwnTriggers">False while a node of an earlier release may have to read the alert.</param>
    public static ImmutableArray<AlertSignal> Of(IEnumerable<RoleSummary> roles, bool hasOwnTriggers) =>
        [
            .. from role in roles
            from guest in role.Resources
            where guest.Type != "service" // It pauses for a package upgrade, and fails if that takes too long.
            where guest.State is Impairments.Paused or Impairments.Unresponsive
            let isPaused = guest.State == Impairments.Paused
            select new AlertSignal
            {
                Trigger =
                    !hasOwnTriggers ? AlertTrigger.RoleFailed
                    : isPaused ? AlertTrigger.VmPaused
                    : AlertTrigger.VmUnresponsive,
                Subject = $"role:{role.Name}",
                Related = role.Owner is { } owner ? [$"node:{owner}"] : [],
                Sentence = $"Virtual machine {role.Name} is {guest.State}.",
                Because = $"It is {guest.Reason}.",
                Hint = isPaused
                    ? "Free space on its storage, or bring that back ('holdfast volume list'). The guest then resumes."
                    : $"Check its storage, and its screen or 'holdfast vm console {role.Name}'.",
            },
        ];
}
