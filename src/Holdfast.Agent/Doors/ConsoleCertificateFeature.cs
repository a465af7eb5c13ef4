using System.Text.Json;
using Holdfast.Agent.Features;
using Holdfast.Agent.Local;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Trust;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Upgrades;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Keys;
using Holdfast.Contracts.Nodes;
using Holdfast.Store.Registry;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Agent.Doors;

/// <summary>Stores the site's console certificate, and keeps this node's copy of it (ADR 124).</summary>
internal sealed class ConsoleCertificateFeature(
    NodeContext node,
    OperationsFeature operations,
    SealedSecrets secrets,
    PeerFeature peers
) : IAgentFeature, IDisposable
{
    private const int SinceFormat = 3;
    private const string SettingsKey = RegistryKeys.Management + "settings";

    private readonly RecordFile _file = new(
        node.Local,
        RegistryKeys.ConsoleCertificate,
        node.Local.ConsoleCertificates.ClusterFile,
        async stop => (await FindAsync(secrets, stop))?.Pem,
        node.Time
    );

    private ServedCertificate ServedHere => node.Local.ConsoleCertificates.Describe(node.Name.Value);

    public void AddLoops(NodeLoops loops) => loops.Add("console certificate update", _file.RunAsync);

    public void MapEndpoints(NodeRoutes routes)
    {
        routes.Map(ConsoleCertificateApi.Get, GetAsync);
        routes.Map<SetConsoleCertificateRequest, Done>(ConsoleCertificateApi.Set, SetAsync);
        routes.Map(ConsoleCertificateApi.Remove, RemoveAsync);
        routes.MapPeer(
            "GET /v1/peer/console-certificate",
            () => KeysJson.Default.ServedCertificate,
            _ => Task.FromResult(ServedHere)
        );
    }

    public void Dispose() => _file.Dispose();

    private static async Task<ConsoleCertificate?> FindAsync(SealedSecrets secrets, CancellationToken stop) =>
        await secrets.FindAsync(RegistryKeys.ConsoleCertificateName, stop) is { } json
            ? ConsoleCertificate.Parse(json)
            : null;

    private async Task<ConsoleCertificateStatus> GetAsync(HttpContext http) =>
        new(
            (await FindAsync(secrets, http.RequestAborted))?.Describe(),
            Booleans.Parse(http.Query("nodes")) is false ? [] : await ListServedAsync(http.RequestAborted)
        );

    private async Task<Done> SetAsync(HttpContext http, SetConsoleCertificateRequest request)
    {
        var (view, stop) = (operations.Cluster.Situation().View, http.RequestAborted);
        RecordFormat.RequireKey("console certificate", SinceFormat, view.Settings?.Format ?? 0, "The request");
        var stored = (await node.Local.RetryingRegistry.Store.ReadAsync(SettingsKey, stop)).Records;
        JsonElement? settings = stored.TryGetValue(SettingsKey, out var one) ? JsonElement.Parse(one.Value.Span) : null;
        var (certificate, warnings) = ConsoleCertificateValidator.Validate(
            request,
            ConsoleAddresses.Of(view, settings),
            node.Time.GetUtcNow()
        );
        warnings.AddRange(await ListExceptionsAsync(stop));

        var info = certificate.Describe();
        var what = $"certificate for {string.Join(", ", info.Names)}, valid until {Phrases.Instant(info.Expires)}";
        var warning = warnings.Count == 0 ? null : string.Join(' ', warnings);
        if (Booleans.Parse(http.Request.Query["dryRun"]) is true)
            return new($"Dry run: the {what}, is accepted. Nothing was changed.") { Warning = warning };

        await secrets.SetAsync(RegistryKeys.ConsoleCertificateName, certificate.ToJson(), stop);
        node.Journal.Add("console-certificate.set", $"The console has a new {what}, with SHA-256 {info.Fingerprint}.");
        await _file.UpdateAsync(stop);
        return new($"The console now uses the {what}.") { Warning = warning };
    }

    private async Task<string> RemoveAsync(HttpContext http)
    {
        var (registry, stop) = (node.Local.RetryingRegistry, http.RequestAborted);
        if ((await registry.Store.ReadAsync(RegistryKeys.ConsoleCertificate, stop)).Records.IsEmpty)
            throw new HoldfastException(
                ErrorKind.NotFound,
                "certificate.not-set",
                "The cluster has no console certificate.",
                "To remove a node's own trust/door.pem, delete that file on the node."
            );
        await secrets.SetAsync(RegistryKeys.ConsoleCertificateName, null, stop);
        const string Message = "The console certificate was removed.";
        node.Journal.Add("console-certificate.removed", Message);
        await _file.UpdateAsync(stop);
        return Message;
    }

    private async Task<List<ServedCertificate>> ListServedAsync(CancellationToken stop)
    {
        var answers = peers.Client is { } client ? await client.ConsoleCertificatesAsync(stop) : [];
        var served = answers.Append(ServedHere).ToLookup(one => one.Node);
        return
        [
            .. from record in operations.Cluster.Situation().View.Nodes.Values
            where record.Value is { Intent: not NodeIntent.Evicted, Kind: not NodeKind.Client }
            let name = record.Value.Name.Value
            select served[name].FirstOrDefault() ?? new(name, "unknown"),
        ];
    }

    /// <summary>The nodes that will not serve a new certificate at once, one sentence each.</summary>
    private async Task<IEnumerable<string>> ListExceptionsAsync(CancellationToken stop) =>
        (await ListServedAsync(stop))
            .Select(one =>
                one.Source switch
                {
                    ConsoleCertificates.DoorSource =>
                        $"Node {one.Node} keeps its trust/door.pem until you delete that file.",
                    "unknown" => $"Node {one.Node} did not respond, and gets the certificate when it returns.",
                    _ when node.Local.Keys is null && node.Options.Listen is null =>
                        "A single-node cluster serves the console only on loopback, without TLS, until you set HOLDFAST_LISTEN.",
                    _ => null,
                }
            )
            .OfType<string>();
}
