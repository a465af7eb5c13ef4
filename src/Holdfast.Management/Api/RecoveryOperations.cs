using Holdfast.Contracts.Recoveries;
using Holdfast.Contracts.Vaults;
using Holdfast.Hosting;
using Holdfast.Management.Recoveries;
using Holdfast.Management.Vaults;

namespace Holdfast.Management.Api;

/// <summary>The recovery operations that need a registered vault. The agent serves the others.</summary>
internal sealed class RecoveryOperations(RecoveryService recoveries, VaultDesk vaults)
{
    public IEnumerable<Operation> All() =>
        [
            RecoveryApi.Start.HandledBy((http, by, request) => recoveries.StartAsync(request, by, http.RequestAborted)),
            RecoveryApi.Export.HandledBy(
                (http, by, request) => recoveries.ExportAsync(request, by, http.RequestAborted)
            ),
            SnapshotApi.GetKind.HandledBy(
                async (http, _) =>
                {
                    var vault = vaults.Require(ListQueries.Text(http, "vault") ?? "");
                    return await vaults.KindOfAsync(vault, NodeApi.Part(http, "id"), http.RequestAborted);
                }
            ),
        ];
}
