using Holdfast.Agent.Events;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Agent.Resources.Services;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Services;

/// <summary>Inspects and disables this node's services that belong to no role yet.</summary>
internal sealed class LocalServices(NodeName node, TimeProvider time, EventJournal journal)
{
    private static readonly TimeSpan ProbeLimit = TimeSpan.FromSeconds(5);

    public async Task<PeerService> InspectAsync(string service, CancellationToken cancellationToken)
    {
        if (ServiceRules.WhyInvalid(service) is { } invalid)
            throw Unsuitable(invalid);
        var (facts, problem) = await ServiceResourceType.LoadAsync(
            ServiceUnit.NameOf(service)!,
            node,
            cancellationToken
        );
        if (facts is null || (problem = ServiceRules.WhyUnsuitable(facts)) is not null)
            throw Unsuitable(problem!);

        var unit = facts.Unit;
        if (facts.IsGranted)
            throw Unsuitable($"another role runs {unit.Id} on node {node}; remove it from that role first.");
        var isInUse = unit.IsActive || unit.IsEnabled || facts.Triggers.Length > 0;
        return new(
            unit.Id,
            isInUse ? [.. facts.Triggers, unit.Id] : [],
            await ServiceListeners.FindAsync(unit, time, cancellationToken)
        )
        {
            Setup = await ServiceSurvey.ReadSetupAsync(unit, [], _ => false, cancellationToken),
            CommandProbe = await TryProbeAsync(unit, cancellationToken),
            IsGated = ServiceGates.ListUnits().Contains(unit.Id),
        };
    }

    /// <summary>Returns the service as it was before.</summary>
    public async Task<PeerService> DisableAsync(string service, CancellationToken cancellationToken)
    {
        var found = await InspectAsync(service, cancellationToken);
        if (found.ToDisable.Count == 0)
            return found;
        try
        {
            var systemd = new Systemd(time);
            var units = await systemd.ShowAsync([.. found.ToDisable], cancellationToken);
            DisabledUnits.Add(found.Unit, [.. units.Where(unit => unit.IsEnabled).Select(unit => unit.Id)]);
            await systemd.RunAsync(["disable", "--now", "--", .. found.ToDisable], cancellationToken);
        }
        catch (IOException error)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "service.not-disabled",
                $"{found.Unit} could not be disabled on node {node}: {error.Message}",
                $"See 'journalctl -u {found.Unit}' there.",
                error
            );
        }

        journal.Add("service.disabled", $"Stopped and disabled {string.Join(", ", found.ToDisable)} on node {node}.");
        return found;
    }

    private static HoldfastException Unsuitable(string cause) =>
        new(ErrorKind.Invalid, "service.unsuitable", $"A role cannot run this service: {cause}");

    /// <summary>Returns the known probe of a running service, if it passes.</summary>
    private async Task<CommandProbe?> TryProbeAsync(ServiceUnit unit, CancellationToken cancellationToken)
    {
        if (!unit.IsActive || KnownService.Find(unit.Id)?.Probe is not { } probe)
            return null;
        string[] command = ["-u", probe.User, "--", .. probe.Command];
        return
            await Tool.RunAsync("runuser", command, ProbeLimit, time, cancellationToken) is { ExitCode: 0, Errors: "" }
            ? probe
            : null;
    }
}
