using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Jobs;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Volumes;

/// <summary>Asks all nodes that could carry out a recovery.</summary>
internal sealed class OwnerQueries(
    DisasterRecoveryContext context,
    IClusterClient cluster,
    IReadOnlyList<string> nodes,
    CancellationToken cancellationToken
)
{
    /// <summary>
    /// Finds how the nodes read a snapshot, and which of them do. They may know the vault under another location or
    /// password file, so those of their jobs are tried too.
    /// </summary>
    public async Task<(JobVault? Vault, List<string> Nodes)> FindVaultAsync(
        IEnumerable<LayoutVault> ofJobs,
        Snapshot snapshot,
        List<string> problems
    )
    {
        JobVault[] given = context.PasswordFile is { } file ? [new(context.VaultLocation, file)] : [];
        var others = ofJobs.Select(vault => new JobVault(vault.Location, vault.PasswordFile));
        List<string> failures = [];
        foreach (var vault in given.Union(others.OrderBy(vault => vault.Location != context.VaultLocation)))
        {
            List<string> refusals = [];
            var request = new FindSnapshotRequest(vault.Location, vault.PasswordFile, snapshot.Id);
            var able = await AskAsync(
                node => cluster.CallAsync(DisasterRecoveryApi.FindSnapshot.At(node), request, cancellationToken),
                refusals
            );
            if (able.Count > 0)
            {
                problems.AddRange(refusals);
                return (vault, able.ConvertAll(one => one.Node));
            }

            failures.AddRange(refusals.Take(1));
        }

        problems.AddRange(failures);
        return (null, []);
    }

    /// <param name="problems">Receives a sentence for each node that fails.</param>
    public async Task<List<(string Node, T Answer)>> AskAsync<T>(Func<string, Task<T>> ask, List<string> problems)
    {
        List<(string, T)> answers = [];
        foreach (var (node, call) in nodes.Select(node => (node, ask(node))).ToList())
        {
            try
            {
                answers.Add((node, await call));
            }
            catch (HoldfastException error) when (error.Kind != ErrorKind.Forbidden || error.Code != "access.denied")
            {
                problems.Add($"Node {node}: {error.Message}");
            }
        }

        return answers;
    }
}
