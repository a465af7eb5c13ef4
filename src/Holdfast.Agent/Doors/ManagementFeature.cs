using System.Text.Json;
using Holdfast.Agent.Access;
using Holdfast.Agent.Features;
using Holdfast.Agent.Trust;
using Holdfast.Cluster.Access;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts;
using Holdfast.Contracts.Http;
using Holdfast.Contracts.Nodes;
using Microsoft.AspNetCore.Http;
using static Holdfast.Hosting.NodeApi;

namespace Holdfast.Agent.Doors;

/// <summary>Stores the management service's documents, and forwards requests to the node that runs it.</summary>
internal sealed class ManagementFeature(NodeContext node, SealedSecrets secrets, AuditTrail trail)
    : IAgentFeature,
        IDisposable
{
    private readonly DocumentStore _documents = new(node.Local.RetryingRegistry);
    private readonly Lazy<Forwarder> _forwarder = new(() => new Forwarder(node.Local.Keys, node.Options));

    public CachedAlertSettings AlertSettings { get; } = new(node.Local);

    public void MapEndpoints(NodeRoutes routes)
    {
        routes.Map(DocumentApi.List, http => _documents.ListAsync(http.RequestAborted));
        routes.Map(DocumentApi.Put, PutAsync);
        routes.Map(DocumentApi.GetSecret, GetSecretAsync);
        routes.Map(DocumentApi.PutSecret, PutSecretAsync);
        routes.MapManagementProxy(ForwardAsync);
        routes.MapPeer(Forwarder.PeerPrefix + "/{**path}", http =>
            _forwarder.Value.FromPeerAsync(http, "/" + Part(http, "path"))
        );
    }

    /// <summary>Reads from the service as a viewer; null if no node runs it, or if its version lacks the operation.</summary>
    /// <exception cref="HoldfastException">Code <c>management.away</c>.</exception>
    public async Task<T?> AskAsync<T>(Contract<T> call, CancellationToken cancellationToken)
        where T : class =>
        await AskJsonAsync(call, cancellationToken) is { } json
            ? JsonSerializer.Deserialize(json, ContractJson.Of<T>())
            : null;

    /// <inheritdoc cref="AskAsync"/>
    public async Task<string?> AskJsonAsync(Contract call, CancellationToken cancellationToken)
    {
        var owner = ManagementPlacement.Where(node.Feed.Current?.View, node.Name);
        var caller = CallerText.Write(AccessLevel.Viewer, "agent", $"node {node.Name}");
        return owner is ManagementPlace.Nowhere
            ? null
            : await _forwarder.Value.GetAsync(owner, call, caller, cancellationToken);
    }

    public void Dispose()
    {
        if (_forwarder.IsValueCreated)
            _forwarder.Value.Dispose();
    }

    private async Task<DocumentRevision> PutAsync(HttpContext http, DocumentPut put)
    {
        var revision = await _documents.PutAsync(Part(http, "name"), put, http.RequestAborted);

        if (put.Audit is { } audit)
            await trail.RecordAsync(audit);
        return revision;
    }

    private async Task<ManagementSecret> GetSecretAsync(HttpContext http) =>
        new(
            AlertSettings.FindSecret(SecretName(http)) ?? await secrets.FindAsync(SecretName(http), http.RequestAborted)
        );

    private async Task<string> PutSecretAsync(HttpContext http, ManagementSecret secret)
    {
        await secrets.SetAsync(SecretName(http), secret.Value, http.RequestAborted);
        return secret.Value is null ? "The secret was deleted." : "The secret was encrypted and saved.";
    }

    private static string SecretName(HttpContext http)
    {
        var name = Part(http, "name");
        EntityName.Require(name, "secret");
        return CachedAlertSettings.SecretPrefix + name;
    }

    private Task ForwardAsync(HttpContext http)
    {
        var caller = http.Features.Get<Caller>()
            ?? throw new InvalidOperationException("The request has no authenticated caller.");
        var owner = ManagementPlacement.Where(node.Feed.Current?.View, node.Name);
        var origin = new Said(caller.From, CallerText.Write(caller.Level, caller.From, caller.Who));
        return _forwarder.Value.PassAsync(http, owner, "/" + Part(http, "path"), origin);
    }
}
