using Holdfast.Contracts;

namespace Holdfast.Cli.Client;

/// <summary>Calls a cluster's node API. Only contracts served on <see cref="ApiServers.NodePort"/> work remotely.</summary>
internal interface IClusterClient
{
    Task<T> CallAsync<T>(Contract<T> call, CancellationToken cancellationToken);

    Task<T> CallAsync<TBody, T>(Contract<TBody, T> call, TBody body, CancellationToken cancellationToken);
}
