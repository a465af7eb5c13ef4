using Holdfast.Agent.Features;
using Holdfast.Agent.Local;
using Holdfast.Agent.Operations;
using Holdfast.Contracts.Keys;
using Holdfast.Contracts.Nodes;
using Holdfast.Store;
using Holdfast.Store.Registry;
using Microsoft.AspNetCore.Http;
using static Holdfast.Hosting.NodeApi;

namespace Holdfast.Agent.DisasterRecovery;

/// <summary>Stores the public recovery key, and keeps this node's copy, by which backups seal even without an agent.</summary>
internal sealed class RecoveryKeyFeature(NodeContext node, OperationsFeature operations) : IAgentFeature, IDisposable
{
    private readonly RecordFile _file = new(
        node.Local,
        RegistryKeys.RecoveryKey,
        NodePaths.RecoveryKey(node.Options.StateDirectory),
        async stop => (await ReadAsync(node.Local, stop)).PublicKey,
        node.Time
    );

    public static async Task<RecoveryKeyStatus> ReadAsync(LocalNode local, CancellationToken cancellationToken) =>
        RecoveryKeyRules.StatusOf((await FindAsync(local, cancellationToken)).Record);

    public void AddLoops(NodeLoops loops) => loops.Add("recovery key update", _file.RunAsync);

    public void MapEndpoints(NodeRoutes routes)
    {
        routes.Map(RecoveryKeyApi.Get, http => ReadAsync(node.Local, http.RequestAborted));
        routes.Map<SetRecoveryKeyRequest, Done>(RecoveryKeyApi.Set, SetAsync);
        routes.Map<Done>(RecoveryKeyApi.Remove, RemoveAsync);
    }

    public void Dispose() => _file.Dispose();

    private static async Task<(RecoveryKeyRecord? Record, long Revision)> FindAsync(
        LocalNode local,
        CancellationToken stop
    )
    {
        var type = RegistryJson.Default.RecoveryKeyRecord;
        var found = await local.RetryingRegistry.FindAsync(RegistryKeys.RecoveryKey, type, stop);
        return (found?.Value, found?.Revision ?? 0);
    }

    private static string KeepFormer(string fingerprint) =>
        $"Keep the private key {fingerprint}: the manifests and machine backups of its time still need it.";

    private async Task<Done> SetAsync(HttpContext http, SetRecoveryKeyRequest request)
    {
        var fingerprint = Part(http, "fingerprint");
        var format = operations.Cluster.Situation().View.Settings?.Format ?? 0;
        var former = await ChangeAsync(
            present => RecoveryKeyRules.Set(present, fingerprint, request, format, node.Time.GetUtcNow()),
            http.RequestAborted
        );
        if (former == fingerprint)
            return new($"The recovery key is already {fingerprint}.");

        var message = $"The recovery key is now {fingerprint}{(former is null ? "" : $", instead of {former}")}.";
        node.Journal.Add("recovery-key.set", message);
        return new($"{message} Save a new manifest and new machine backups, and rebuild older recovery media.")
        {
            Warning = former is null
                ? "Earlier manifests and machine backups stay unsealed; 'holdfast coverage' counts them."
                : KeepFormer(former),
        };
    }

    private async Task<Done> RemoveAsync(HttpContext http)
    {
        var fingerprint = Part(http, "fingerprint");
        await ChangeAsync(
            present => RecoveryKeyRules.Remove(present, fingerprint, node.Time.GetUtcNow()),
            http.RequestAborted
        );
        var message =
            $"The recovery key {fingerprint} was removed. "
            + "From the next backup on, the vault's password gives root access to the cluster.";
        node.Journal.Add("recovery-key.removed", message);
        return new(message) { Warning = KeepFormer(fingerprint) };
    }

    /// <returns>The fingerprint before the change.</returns>
    private async Task<string?> ChangeAsync(Func<RecoveryKeyRecord?, RecoveryKeyRecord> change, CancellationToken stop)
    {
        var (present, revision) = await FindAsync(node.Local, stop);
        var next = change(present);
        var type = RegistryJson.Default.RecoveryKeyRecord;
        if (next != present)
        {
            switch (await node.Local.RetryingRegistry.PutAsync(RegistryKeys.RecoveryKey, next, type, revision, stop))
            {
                case CommitOutcome.Unknown unknown:
                    throw new StoreUnavailableException(
                        $"The recovery key may or may not have changed: {unknown.Reason}"
                    );
                case not CommitOutcome.Committed:
                    throw new HoldfastException(
                        ErrorKind.Conflict,
                        "recovery-key.changed",
                        "Another request changed the recovery key at the same time.",
                        "See 'holdfast recover key show'."
                    );
            }
        }

        await _file.UpdateAsync(stop);
        return RecoveryKeyRules.StatusOf(present).Fingerprint;
    }
}
