using Holdfast.Contracts;
using Holdfast.Contracts.History;
using Holdfast.Management.Link;

namespace Holdfast.Management.History;

/// <summary>Reads the files through this node's agent.</summary>
internal sealed class AgentHistoryFiles(AgentLink agent) : IHistoryFiles
{
    public Task<HistoryFile> DescribeAsync(string node, CancellationToken cancellationToken) =>
        agent.CallAsync(HistoryStorageApi.GetFile.At(node), cancellationToken);

    public Task<byte[]> ReadAsync(string node, HistoryFileRange range, CancellationToken cancellationToken) =>
        agent.DownloadAsync(HistoryStorageApi.ReadFile.At(node), range, cancellationToken);
}
