using System.Collections.Immutable;
using System.Globalization;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Reports;
using Holdfast.Management.Alerts;

namespace Holdfast.Management.Capacity;

/// <summary>Reports the free space of vaults with the trigger <c>disk-low</c>, which saved rules know. Pure.</summary>
internal static class CapacitySignals
{
    public const string Source = "vault-capacity";

    /// <summary>Enough to outlast a weekend.</summary>
    private const int DaysAhead = 3;

    /// <summary>A signal's value is the percentage that will be free in three days, at the present growth.</summary>
    /// <param name="open">This source's alerts. One stays while its vault cannot be measured.</param>
    /// <param name="isTrendRead">False while the history that may show a vault's growth has not been read.</param>
    public static ImmutableArray<AlertSignal> Of(
        IReadOnlyList<VaultCapacity> vaults,
        IReadOnlyList<AlertSignal> open,
        Func<string, bool> isTrendRead
    )
    {
        var server = vaults.FirstOrDefault(vault => vault.Name == FleetCapacity.Server);
        var machines = server is { SizeBytes: null }
            ? open.Where(signal => signal.Subject.StartsWith("fleet-quota:", StringComparison.Ordinal))
            : [];

        // A machine that only the server's disk limits is covered by the alert about that disk.
        var own = vaults.Where(vault => !FleetCapacity.IsMachine(vault) || vault.FreeBytes < server?.FreeBytes);
        return [.. own.Select(SignalOf).OfType<AlertSignal>(), .. machines];

        AlertSignal? SignalOf(VaultCapacity vault)
        {
            var (subject, name, hint) = Describe(vault);
            var before = open.FirstOrDefault(signal => signal.Subject == subject);
            if (vault is not { SizeBytes: { } size, FreeBytes: { } free })
                return vault.SizeBytes is null ? before : null;
            var total = Math.Max(1.0, vault.TotalBytes ?? (double)size + free);
            var value = 100 * Math.Max(0, free - ((double)(vault.BytesPerDay ?? 0) * DaysAhead)) / total;
            if (!isTrendRead(vault.Name) && before?.Value < value)
                return before;
            var forecast = vault.DaysUntilFull is not null && free > 0 ? $" It will be full in {vault.Forecast}." : "";
            var culture = CultureInfo.InvariantCulture;
            return new()
            {
                Trigger = AlertTrigger.DiskLow,
                Subject = subject,
                Value = value,
                Sentence = string.Create(culture, $"{name} has {100 * free / total:0.#} % free.{forecast}"),
                Because = $"It holds {SizeText.Format(size)}, and its free space is {SizeText.Format(free)}.",
                Hint = hint,
            };
        }
    }

    private static (string Subject, string Name, string Hint) Describe(VaultCapacity vault)
    {
        // A fleet machine's vault has no trash: its expired snapshots wait in place.
        const string Reduce = "reduce the policy's retention or its undo period, and prune.";
        if (vault.Name == FleetCapacity.Server)
            return ("fleet-disk", "The fleet server's disk", $"Enlarge its storage, or {Reduce}");
        if (FleetCapacity.IsMachine(vault))
        {
            var machine = vault.Name[FleetCapacity.MachinePrefix.Length..];
            return ($"fleet-quota:{machine}", $"The quota of machine {machine}", $"Raise its quota, or {Reduce}");
        }

        var hint =
            "Enlarge its storage, or reduce retention and prune. "
            + $"'holdfast vault empty-trash --vault {vault.Name}' frees the space of expired snapshots at once.";
        return ($"vault:{vault.Name}", $"Vault {vault.Name}", hint);
    }
}
