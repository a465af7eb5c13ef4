using System.Collections.Immutable;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Vaults;
using Holdfast.Management.Vaults;

namespace Holdfast.Management.Alerts.Sources;

/// <summary>Reports vaults that are unreachable, or whose recovery sheet has not been saved.</summary>
internal static class VaultSignals
{
    public const string Source = "vaults";
    public const string ProbeSource = "vault-probes";

    /// <summary>A vault that has not been probed yet, such as after a failover, keeps its open alert.</summary>
    /// <param name="hasOwnTrigger">False while a node of the first release may have to read the alert.</param>
    public static ImmutableArray<AlertSignal> OfProbes(
        IEnumerable<VaultRecord> vaults,
        Func<VaultRecord, (VaultStatus Status, string? Reason)> statusOf,
        IEnumerable<Alert> open,
        bool hasOwnTrigger
    )
    {
        var before = open.Where(alert => alert.Source == ProbeSource && alert.Holds)
            .ToLookup(alert => alert.Signal.Subject, alert => alert.Signal);
        return [.. vaults.Select(SignalOf).OfType<AlertSignal>()];

        AlertSignal? SignalOf(VaultRecord vault) =>
            statusOf(vault) switch
            {
                (VaultStatus.Unknown, _) => before[$"vault:{vault.Name}"].FirstOrDefault(),
                (VaultStatus.Unreachable, var reason) => new()
                {
                    Trigger = hasOwnTrigger ? AlertTrigger.VaultUnreachable : AlertTrigger.JobFailed,
                    Subject = $"vault:{vault.Name}",
                    Related = vault.Node is { } node ? [$"node:{node}"] : [],
                    Sentence = $"Vault {vault.Name} is unreachable.",
                    Because = reason!,
                    Hint =
                        "Check its disk, mount or server."
                        + (vault.Node is null ? " If only some nodes can reach it, set its access node." : ""),
                },
                _ => null,
            };
    }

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
