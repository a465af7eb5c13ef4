using System.Text;
using Holdfast.Contracts.Reports;
using Holdfast.Contracts.Vaults;
using Holdfast.Management.Vaults;
using static Holdfast.Management.Api.MetricsText;

namespace Holdfast.Management.Capacity;

/// <summary>The Prometheus metrics of vaults. An unknown value has no sample.</summary>
internal sealed class VaultMetrics(VaultDesk vaults, VaultWatch probes, CapacityWatch capacity)
{
    public void Write(StringBuilder text)
    {
        Family(
            text,
            "holdfast_vault_reachable",
            "Whether a registered vault answers.",
            from vault in vaults.All
            let status = probes.StatusOf(vault).Status
            where status != VaultStatus.Unknown
            select (LabelOf(vault.Name), status == VaultStatus.Reachable ? 1d : 0)
        );
        var measured = capacity.Latest;
        PerVault("size_bytes", "Size of a vault's files.", vault => vault.SizeBytes);
        PerVault("free_bytes", "Space that is left for a vault.", vault => vault.FreeBytes);
        PerVault("time_until_full_seconds", "Forecast in whole days; absent if unknown or not growing.", vault =>
            vault.DaysUntilFull * (double)TimeSpan.SecondsPerDay
        );

        void PerVault(string name, string help, Func<VaultCapacity, double?> value) =>
            Gauge(text, $"holdfast_vault_{name}", help, measured.Select(vault => (LabelOf(vault.Name), value(vault))));
    }

    private static string LabelOf(string vault) => $"vault=\"{Label(vault)}\"";
}
