using Holdfast.Agent.Events;
using Holdfast.Agent.Resources.Services;

namespace Holdfast.Agent.Services;

/// <summary>Installs and removes this node's gates. A gate starts nothing, so this needs no lease.</summary>
internal sealed class GateKeeper(Systemd systemd, EventJournal journal)
{
    private HashSet<string> _afterHoldfast = [];
    private HashSet<string> _knownOrder = [];

    // The previous agent may have ended between a change and its reload.
    private bool _needsReload = ServiceGates.ListUnits().Length > 0;

    /// <summary>Returns the error of each unit whose gate could not be written.</summary>
    public async Task<Dictionary<string, string>> InstallAsync(ServiceUnit[] units, CancellationToken cancellationToken)
    {
        var order = units.SelectMany(unit => unit.List("After")).ToHashSet();
        if (!order.SetEquals(_knownOrder))
            (_afterHoldfast, _knownOrder) = (
                await systemd.FindSuccessorsAsync("holdfast.service", cancellationToken),
                order
            );

        Dictionary<string, string> errors = [];
        foreach (var unit in units)
        {
            try
            {
                Install(unit);
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                errors[unit.Id] = error.Message;
            }
        }

        await ReloadAsync(cancellationToken);
        return errors;
    }

    /// <summary>Returns false if a gate has to stay, because its unit is still starting, granted or stopping.</summary>
    public async Task<bool> RemoveAsync(string[] names, CancellationToken cancellationToken)
    {
        var isComplete = true;
        foreach (var name in names)
        {
            // Only the gate stops a start that was queued when the lease ended (leases rule 14).
            if (ServiceGates.IsGranted(name) || (await systemd.ShowAsync(name, cancellationToken)).HasJob)
            {
                isComplete = false;
                continue;
            }

            _needsReload = true;
            ServiceGates.Remove(name);
            journal.Add("service.released", $"{name} belongs to no role on this node, and can be started by hand.");
        }

        await ReloadAsync(cancellationToken);
        return isComplete;
    }

    private void Install(ServiceUnit unit)
    {
        // systemd would break an ordering cycle by dropping any of its jobs, possibly Holdfast's.
        var conflict = unit.List("After").FirstOrDefault(_afterHoldfast.Contains);
        if (!ServiceGates.Install(unit.Id, isOrdered: conflict is null))
            return;
        _needsReload = true;
        if (conflict is not null)
            journal.Add(
                "service.unordered",
                $"{unit.Id} has After={conflict}, so a shutdown stops it before the rest of its role. "
                    + "Remove that setting from the unit."
            );
    }

    private async Task ReloadAsync(CancellationToken cancellationToken)
    {
        if (_needsReload)
            await systemd.RunAsync(["daemon-reload"], cancellationToken);
        _needsReload = false;
    }
}
