using System.Text.Json;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Nodes;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Doors;

/// <summary>The management service's documents in the cluster store.</summary>
internal sealed class DocumentStore(ClusterRegistry registry)
{
    private const int LongestDocument = 1 << 20; // Below what a store takes in one record.

    public async Task<IReadOnlyList<DocumentInfo>> ListAsync(CancellationToken cancellationToken) =>
        [
            .. (await registry.Store.ReadAsync(RegistryKeys.Management, cancellationToken)).Records.Values.Select(
                record => new DocumentInfo(
                    record.Key[RegistryKeys.Management.Length..],
                    record.Revision,
                    JsonElement.Parse(record.Value.Span)
                )
            ),
        ];

    /// <summary>A document is written only for who owns the role at that very moment, and only over what they judged.</summary>
    public async Task<DocumentRevision> PutAsync(string name, DocumentPut put, CancellationToken cancellationToken)
    {
        EntityName.Require(name, "document");
        var placement = await registry.FindAsync(
            RegistryKeys.Placement(ManagementRole.Name),
            RegistryJson.Default.Placement,
            cancellationToken
        );
        if (placement is not { } placed || placed.Value.IsFree || placed.Value.Epoch != put.Epoch)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "management.superseded",
                $"Document {name} was not written: the management service is now at epoch {placement?.Value.Epoch ?? Epoch.None}, but the request is from epoch {put.Epoch}.",
                "The outdated instance must stop."
            );
        var bytes = put.Value is { } value ? JsonSerializer.SerializeToUtf8Bytes(value) : null;
        if (bytes?.Length > LongestDocument)
            throw new HoldfastException(
                ErrorKind.Invalid,
                "document.too-large",
                $"Document {name} would be {bytes.Length} bytes; the limit is {LongestDocument}.",
                "Remove unused entries."
            );
        var key = RegistryKeys.Management + name;
        var outcome = await registry.Store.CommitAsync(
            new(
                [new(key, put.Revision), new(RegistryKeys.Placement(ManagementRole.Name), placed.Revision)],
                [new StoreWrite(key, bytes)]
            ),
            cancellationToken
        );
        return outcome switch
        {
            CommitOutcome.Committed committed => new DocumentRevision(committed.Revision),
            CommitOutcome.Unknown unknown => throw new StoreUnavailableException(
                $"Document {name} may or may not have been written: {unknown.Reason}"
            ),
            _ => throw new HoldfastException(
                ErrorKind.Conflict,
                "document.changed",
                $"Document {name} has changed since it was read.",
                "Reload it and try again."
            ),
        };
    }
}
