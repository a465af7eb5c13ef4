using Holdfast.Contracts.History;

namespace Holdfast.Management.History;

/// <summary>The SQLite history files of the cluster's nodes. Both methods throw if the node does not respond.</summary>
internal interface IHistoryFiles
{
    Task<HistoryFile> DescribeAsync(string node, CancellationToken cancellationToken);

    Task<byte[]> ReadAsync(string node, HistoryFileRange range, CancellationToken cancellationToken);
}
