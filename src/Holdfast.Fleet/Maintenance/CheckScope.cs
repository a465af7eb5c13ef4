using Holdfast.Contracts.Nodes;
using Holdfast.Fleet.Machines;
using Holdfast.Vault.Checking;
using Holdfast.Vault.Repository;

namespace Holdfast.Fleet.Maintenance;

/// <summary>Decides how much data a check of a machine's vault, or of one of its copies, reads.</summary>
internal sealed class CheckScope(FleetServices fleet, Machine machine)
{
    private const string PresenceOnly = "none";
    private static readonly TimeSpan ReadPeriod = TimeSpan.FromDays(30);

    /// <param name="since">The start of the last check that finished; null to read everything.</param>
    public CheckOptions OptionsFor(VaultRepository vault, bool isRequested, DateTimeOffset? since, DateTimeOffset now)
    {
        var isMetered = VaultPlace.IsMetered(vault.Backend.Location);
        if (isRequested && !isMetered)
            return new() { Read = ReadSubset.All };
        var settings = fleet.Jobs.For(machine).Select(job => job.Job.CheckRead).DefaultIfEmpty().ToList();
        var isDaily = !(now - since < TimeSpan.FromHours(20));
        var sample = isMetered && isDaily && settings.Contains(null) ? VaultPlace.MeteredSample : null;
        if ((settings.Find(text => text is not (null or PresenceOnly)) ?? sample) is { } share)
        {
            var history = Path.Join(machine.Directory, $"checked-{vault.Config.Id[..8]}");
            return new() { Read = ReadSubset.Parse(share), History = ReadHistory.Open(history, vault.Config.Id) };
        }

        var rotates = settings.Contains(null) && !isMetered;
        return new() { Read = rotates ? new ReadSubset.Rotation(ReadPeriod, since, now) : null };
    }
}
