using System.Text.Json;
using Holdfast.Agent.Access;
using Holdfast.Agent.Doctor;
using Holdfast.Agent.Doors;
using Holdfast.Agent.Hosting;
using Holdfast.Agent.Looks;
using Holdfast.Agent.Volumes;
using Holdfast.Cluster;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Http;
using Holdfast.Contracts.Nodes;
using Holdfast.Store;
using Holdfast.Store.Registry;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using static Holdfast.Contracts.Http.NodeApi;

namespace Holdfast.Agent.Api;

/// <summary>What the management service keeps in the store, and the way to that service for whoever is known on this node.</summary>
internal sealed class ManagementEndpoints(AgentHost host, AgentOptions options, TimeProvider time)
{
    private const int LongestDocument = 1 << 20; // Below what a store takes in one record.
    private Forwarder? _forwarder;

    /// <summary>Maps what this machine may ask.</summary>
    public void Map(IEndpointRouteBuilder app)
    {
        app.MapGet("/v1/management/documents", http => AnswerAsync(http, ApiJson.Default.IReadOnlyListDocumentInfo, () => ListAsync(http.RequestAborted)));
        app.MapPut("/v1/management/documents/{name}", http => AnswerAsync(http, ApiJson.Default.DocumentRevision, async () =>
        {
            var put = await BodyAsync(http, ApiJson.Default.DocumentPut);
            var done = await PutAsync(Part(http, "name"), put, http.RequestAborted);
            // The sentence says who; that the service answers for it is what can be proven here.
            if (put.Audit is { } audit) host.Journal.Add("audit", $"{audit.Who} from {audit.From}: {audit.What}: done.", data: new JournalData(Change: new AuditEntry(time.GetUtcNow(), audit.Who, audit.From, host.Journal.Node, audit.What, "done")));
            return done;
        }));
        app.MapGet("/v1/volumes/shared", http => AnswerAsync(http, ApiJson.Default.IReadOnlyListSharedVolumeInfo, () =>
        {
            var (view, seen) = Runtime.Operations.Situation();
            return Task.FromResult(SharedVolumes.Of(view, Runtime.Node, seen.Wall));
        }));
        app.MapPut("/v1/vault-logins", http => AnswerAsync(http, ApiJson.Default.Done, async () =>
        {
            var put = await BodyAsync(http, ApiJson.Default.VaultLoginPut);
            await Runtime.Logins.SetAsync(put.Vault ?? "", put.Login, http.RequestAborted);
            return new Done(put.Login is null ? $"The credentials for {put.Vault} were removed." : $"The credentials for {put.Vault} were encrypted and saved.");
        }));
        app.MapPost("/v1/nodes/{node}/look", http => BytesAsync(http, async () =>
        {
            var node = Runtime.Operations.FindNode(new NodeName(Part(http, "node"))).Value;
            var request = await BodyAsync(http, ApiJson.Default.LookRequest);
            return node.Name == Runtime.Node || Runtime.Peers is not { } peers ? await NodeLook.HereAsync(request, options.RunDirectory, Runtime.Logins, time, http.RequestAborted) : await peers.LookAsync(node, request, http.RequestAborted);
        }));
        app.MapPost("/v1/nodes/{node}/snapshots/{snapshot}", http => BytesAsync(http, async () =>
        {
            var node = Runtime.Operations.FindNode(new NodeName(Part(http, "node"))).Value;
            var (snapshot, request) = (Part(http, "snapshot"), await BodyAsync(http, ApiJson.Default.SnapshotActRequest));
            return node.Name == Runtime.Node || Runtime.Peers is not { } peers ? await SnapshotActs.HereAsync(snapshot, request, Runtime.Logins, time, http.RequestAborted) : await peers.ActOnSnapshotAsync(node, snapshot, request, http.RequestAborted);
        }));
        app.MapPost("/v1/nodes/{node}/vault", http => BytesAsync(http, async () =>
        {
            var node = Runtime.Operations.FindNode(new NodeName(Part(http, "node"))).Value;
            var request = await BodyAsync(http, ApiJson.Default.VaultActRequest);
            return node.Name == Runtime.Node || Runtime.Peers is not { } peers ? await VaultActs.HereAsync(request, Runtime.Logins, time, http.RequestAborted) : await peers.ActOnVaultAsync(node, request, http.RequestAborted);
        }));
        app.MapPost("/v1/nodes/{node}/dump", http => FileAsync(http, async begin =>
        {
            var node = Runtime.Operations.FindNode(new NodeName(Part(http, "node"))).Value;
            var request = await BodyAsync(http, ApiJson.Default.DumpRequest);
            if (node.Name == Runtime.Node || Runtime.Peers is not { } peers) await OwnCommand.PassAsync(VaultActs.ArgumentsOf(request), Runtime.Logins, begin, http.RequestAborted);
            else await peers.DumpAsync(node, request, begin, http.RequestAborted);
        }));
        app.MapPost("/v1/nodes/{node}/test", http => AnswerAsync(http, ApiJson.Default.NodeTestAnswer, () =>
            new NodeTest(Runtime, host.Examination, time).TestAsync(new NodeName(Part(http, "node")), http.RequestAborted)));
        app.Map("/v1/management/service/{**path}", async http =>
        {
            var caller = Caller(http);
            try
            {
                await Forwarder().PassAsync(http, Place(), "/" + Part(http, "path"), new Said(caller.From, CallerText.Write(caller.Level, caller.From, caller.Who)));
            }
            catch (HoldfastException error) when (!http.Response.HasStarted)
            {
                await ProblemAsync(http, error); // This machine is in no cluster, or takes nothing on now.
            }
        });
    }

    /// <summary>Maps what other nodes pass on.</summary>
    public void MapPeer(IEndpointRouteBuilder app)
    {
        app.Map(Doors.Forwarder.PeerPrefix + "/{**path}", http => Forwarder().FromPeerAsync(http, "/" + Part(http, "path")));
        app.MapPost("/v1/peer/look", http => BytesAsync(http, async () => await NodeLook.HereAsync(await BodyAsync(http, ApiJson.Default.LookRequest), options.RunDirectory, Runtime.Logins, time, http.RequestAborted)));
        app.MapPost("/v1/peer/vault", http => BytesAsync(http, async () => await VaultActs.HereAsync(await BodyAsync(http, ApiJson.Default.VaultActRequest), Runtime.Logins, time, http.RequestAborted)));
        app.MapPost("/v1/peer/dump", http => FileAsync(http, async begin => await OwnCommand.PassAsync(VaultActs.ArgumentsOf(await BodyAsync(http, ApiJson.Default.DumpRequest)), Runtime.Logins, begin, http.RequestAborted)));
        app.MapPost("/v1/peer/snapshots/{snapshot}", http => BytesAsync(http, async () => await SnapshotActs.HereAsync(Part(http, "snapshot"), await BodyAsync(http, ApiJson.Default.SnapshotActRequest), Runtime.Logins, time, http.RequestAborted)));
    }

    private static Caller Caller(HttpContext http) => http.Features.Get<Caller>() ?? throw new InvalidOperationException("The request has no authenticated caller.");

    private NodeRuntime Runtime => host.RequireRuntime();

    private Forwarder Forwarder() => _forwarder ??= new Forwarder(Runtime, options);

    private ManagementPlace Place() => ManagementPlacement.Where(Runtime.Feed.Current?.View, Runtime.Node);

    private async Task<IReadOnlyList<DocumentInfo>> ListAsync(CancellationToken cancellationToken) =>
    [
        .. (await Runtime.Registry.Store.ReadAsync(RegistryKeys.Management, cancellationToken)).Records.Values
            .Select(record => new DocumentInfo(record.Key[RegistryKeys.Management.Length..], record.Revision, JsonElement.Parse(record.Value.Span))),
    ];

    /// <summary>A document is written only for who owns the role at that very moment, and only over what they judged.</summary>
    private async Task<DocumentRevision> PutAsync(string name, DocumentPut put, CancellationToken cancellationToken)
    {
        EntityName.Require(name, "document");
        var placement = await Runtime.Registry.FindAsync(RegistryKeys.Placement(ManagementRole.Name), RegistryJson.Default.Placement, cancellationToken);
        if (placement is not { } placed || placed.Value.IsFree || placed.Value.Epoch != put.Epoch)
            throw new HoldfastException(ErrorKind.Conflict, "management.superseded", $"Document {name} was not written: the management service is now at epoch {placement?.Value.Epoch ?? Epoch.None}, but the request is from epoch {put.Epoch}.", "The outdated instance must stop.");
        var bytes = put.Value is { } value ? JsonSerializer.SerializeToUtf8Bytes(value) : null;
        if (bytes?.Length > LongestDocument) throw new HoldfastException(ErrorKind.Invalid, "document.too-large", $"Document {name} would be {bytes.Length} bytes; the limit is {LongestDocument}.", "Remove unused entries.");
        var key = RegistryKeys.Management + name;
        var outcome = await Runtime.Registry.Store.CommitAsync(
            new([new(key, put.Revision), new(RegistryKeys.Placement(ManagementRole.Name), placed.Revision)], [new StoreWrite(key, bytes)]), cancellationToken);
        return outcome switch
        {
            CommitOutcome.Committed committed => new DocumentRevision(committed.Revision),
            CommitOutcome.Unknown unknown => throw new StoreUnavailableException($"Document {name} may or may not have been written: {unknown.Reason}"),
            _ => throw new HoldfastException(ErrorKind.Conflict, "document.changed", $"Document {name} has changed since it was read.", "Reload it and try again."),
        };
    }
}
