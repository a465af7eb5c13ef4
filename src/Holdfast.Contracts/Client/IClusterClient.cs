using Holdfast.Contracts;

namespace Holdfast.Contracts.Client;

/// <summary>Calls a cluster's node API. Only contracts served on <see cref="ApiServers.NodePort"/> work remotely.</summary>
public interface IClusterClient
{
    Task<T> CallAsync<T>(Contract<T> contract, CancellationToken cancellationToken);

    Task<T> CallAsync<TBody, T>(Contract<TBody, T> contract, TBody body, CancellationToken cancellationToken);
}
