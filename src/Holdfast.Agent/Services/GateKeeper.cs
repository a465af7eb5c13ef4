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
    /// <param name="inUse">The units that roles still run on other nodes.</param>
    public async Task<bool> RemoveAsync(string[] names, string[] inUse, CancellationToken cancellationToken)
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
            await RestoreAsync(name, inUse, cancellationToken);
            ServiceGates.Remove(name);
            journal.Add("service.released", $"{name} belongs to no role on this node, and can be started by hand.");
        }

        await ReloadAsync(cancellationToken);
        return isComplete;
    }

    /// <summary>Enables what Holdfast has disabled, unless the next boot would start a copy beside a role.</summary>
    private async Task RestoreAsync(string name, string[] inUse, CancellationToken cancellationToken)
    {
        if (DisabledUnits.Read(name) is not [_, ..] units)
            return;
        var isInUse = (await systemd.ShowAsync(inUse, cancellationToken)).Any(unit => unit.Id == name);
        var obstacle = isInUse ? "a role still runs it on other nodes" : await TryEnableAsync(units, cancellationToken);
        var list = string.Join(", ", units);
        if (obstacle is null)
            journal.Add("service.enabled", $"Enabled {list} again, as before its role. It starts at the next boot.");
        else
            journal.Add("service.left-disabled", $"Did not enable {list} again: {obstacle.TrimEnd('.')}.");
        DisabledUnits.Delete(name);
    }

    /// <summary>Returns the error, or null. A unit may have been masked or uninstalled meanwhile.</summary>
    private async Task<string?> TryEnableAsync(string[] units, CancellationToken cancellationToken)
    {
        try
        {
            await systemd.RunAsync(["enable", "--no-reload", "--", .. units], cancellationToken);
            return null;
        }
        catch (IOException error)
        {
            return error.Message;
        }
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
