using System.Collections.Immutable;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Vaults;
using Holdfast.Management.Vaults;

namespace Holdfast.Management.Alerts.Sources;

/// <summary>Reports vaults whose recovery sheet has not been saved.</summary>
internal static class VaultSignals
{
    public const string Source = "vaults";

    public static ImmutableArray<AlertSignal> Of(IEnumerable<VaultRecord> vaults) =>
        [
            .. from vault in vaults
            where vault.SheetUnsaved
            select new AlertSignal
            {
                Trigger = AlertTrigger.RecoverySheetUnsaved,
                Subject = $"vault:{vault.Name}",
                Sentence = StoredVaults.Warning(vault.Name),
                Because = "If the cluster is lost, the backups cannot be read without that password.",
                Hint = StoredVaults.Hint(vault.Name),
            },
        ];
}
