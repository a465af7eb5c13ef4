using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Holdfast.Agent.Events;
using Holdfast.Agent.Local;
using Holdfast.Cluster;
using Holdfast.Cluster.Fencing;
using Holdfast.Configuration.Secrets;
using Holdfast.Contracts;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Logs;
using Holdfast.Contracts.Nodes;
using Holdfast.Hosting;
using Holdfast.Store;
using Holdfast.Store.Registry;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Agent.Access;

/// <summary>Who changed what, when and from where: in the store, where every node can show it, and in this node's journal. The store keeps the last <see cref="Kept"/>.</summary>
internal sealed class AuditTrail(Func<LocalNode?> node, EventJournal journal, TimeProvider time)
{
    /// <summary>How many records the store keeps: few, because whoever reads the store afresh reads them too. The journals keep all.</summary>
    public const int Kept = 200;

    private const int LongestBody = 400;
    private const int RefusalsKept = 50;
    private const string RefusalSuffix = "-refused";
    private static readonly JsonSerializerOptions Plain = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
    private const int ForgetEvery = 50;

    /// <summary>For when the store has no majority and never will: what cannot be recorded there is on record in this node's journal alone.</summary>
    private static readonly string[] Recoveries =
        [AgentApi.Recover.Path, DisasterRecoveryApi.RestoreQuorum.Path, AgentApi.RenewExpiredCertificate.Path];

    /// <summary>Records a change, lets it be carried out, and records what came of it.</summary>
    public async Task FollowAsync(HttpContext http, RequestDelegate next, Caller caller, Contract? contract)
    {
        var record = new AuditRecord(time.GetUtcNow(), caller.Who, caller.From, node()?.Name.Value ?? "", await DescribeAsync(http, contract));
        var (key, revision) = (KeyOf(record.At), 0L);
        try
        {
            if (node() is { } local && !Recoveries.Contains(contract?.Path)) revision = await PutAsync(local, key, record, 0, http.RequestAborted);
        }
        catch (HoldfastException) when (contract?.Path == LogApi.SupportBundle.Path)
        {
            // A bundle changes nothing and is needed most during an outage. This node's journal still records it.
        }
        catch (HoldfastException) when (node() is { } own && CertificateExpiry.FindStoreProblem(own) is { } expiry)
        {
            await NodeApi.ProblemAsync(http, expiry);
            return;
        }
        catch (HoldfastException error)
        {
            // Also when nobody knows whether it was written: what cannot be recorded is not done.
            await NodeApi.ProblemAsync(http, new HoldfastException(ErrorKind.Unavailable, error.Code, $"Nothing was done because the audit record could not be written: {error.Message}", error.Hint));
            return;
        }

        await next(http);
        var status = http.Features.Get<ApiProblem>()?.Status ?? http.Response.StatusCode;
        var done = record with { Outcome = status < 400 ? "done" : $"refused ({status})" };
        AddToJournal(done);
        if (node() is { } after && revision != 0) await FinishAsync(after, key, done, revision);
    }

    /// <summary>Records what the management service has done for a user whom it authenticated.</summary>
    public async Task RecordAsync(DocumentAudit entry)
    {
        var record = new AuditRecord(time.GetUtcNow(), entry.Who, entry.From, journal.Node, entry.What, entry.Outcome);
        AddToJournal(record);
        if (node() is { } local) await FinishAsync(local, KeyOf(record.At), record, 0);
    }

    public void AddToJournal(AuditRecord done) => journal.Add(
        "audit", $"{done.Who} from {done.From}: {done.What}: {done.Outcome?.TrimEnd('.')}.",
        data: new(Change: new AuditEntry(done.At, done.Who, done.From, done.Node, done.What, done.Outcome)));

    /// <summary>Writes or replaces the record of repeated refusals, which never displaces a change.</summary>
    /// <exception cref="StoreUnavailableException">The store cannot be asked.</exception>
    public static async Task SaveRefusalsAsync(LocalNode local, string key, AuditRecord record, CancellationToken stop)
    {
        var write = new StoreWrite(key + RefusalSuffix, RegistryJson.Encode(record, RegistryJson.Default.AuditRecord));
        await local.RetryingRegistry.Store.CommitAsync(new([], [write]), stop);
        await TrimAsync(local);
    }

    /// <summary>The keys beyond the newest changes and the newest refusals.</summary>
    internal static IEnumerable<string> Surplus(IEnumerable<string> keys) =>
        keys.OrderDescending(StringComparer.Ordinal)
            .GroupBy(key => key.EndsWith(RefusalSuffix, StringComparison.Ordinal))
            .SelectMany(kind => kind.Skip(kind.Key ? RefusalsKept : Kept));

    /// <summary>The last changes, newest first.</summary>
    /// <exception cref="StoreUnavailableException">The store cannot be asked.</exception>
    public static async Task<IReadOnlyList<AuditRecord>> LastAsync(LocalNode local, int limit, CancellationToken cancellationToken) =>
    [
        .. (await local.RetryingRegistry.Store.ReadAsync(RegistryKeys.Audit, cancellationToken)).Records.OrderByDescending(record => record.Key, StringComparer.Ordinal).Take(limit)
            .Select(record => RegistryJson.Decode(record.Value.Value, RegistryJson.Default.AuditRecord))
            .Select(record => record with { What = FenceSecrets.MaskQuoted(record.What) }),
    ];

    public static string KeyOf(DateTimeOffset at) =>
        RegistryKeys.Audit + at.UtcDateTime.ToString("yyyyMMdd'T'HHmmssfffffff", CultureInfo.InvariantCulture) + "-" + Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(3));

    private static async Task<string> DescribeAsync(HttpContext http, Contract? contract)
    {
        var what = $"{http.Request.Method} {http.Request.Path}{http.Request.QueryString}";
        if (contract is null or { HidesBody: true }) return what;
        http.Request.EnableBuffering();
        using var body = new MemoryStream();
        await http.Request.Body.CopyToAsync(body, http.RequestAborted);
        http.Request.Body.Position = 0;
        if (body.Length == 0) return what;
        var isJson = http.Request.ContentType?.StartsWith("application/json", StringComparison.Ordinal) == true;
        var said = isJson ? WithoutPassword(body.ToArray()) : body.ToArray();
        // A declaration may hold what its author would not want copied; whether it was this one can be told from its hash.
        return isJson && said.Length <= LongestBody ? $"{what} {Encoding.UTF8.GetString(said)}" : $"{what} with {body.Length} bytes, SHA-256 {Convert.ToHexStringLower(SHA256.HashData(said))[..16]}…";
    }

    /// <summary>A body as the audit has it: a password is in no record, nor in a hash by which it could be guessed, wherever in the body it is, also in the address of a vault.</summary>
    internal static byte[] WithoutPassword(byte[] json)
    {
        try
        {
            var body = JsonNode.Parse(json);
            var shown = Shown(body);
            return JsonNode.DeepEquals(body, shown) ? json : Encoding.UTF8.GetBytes(shown!.ToJsonString(Plain));
        }
        catch (Exception wrong) when (wrong is JsonException or ArgumentException) // The latter of a name that is there twice.
        {
            return []; // Nobody will read it either.
        }
    }

    private static JsonNode? Shown(JsonNode? value, string name = "") => value switch
    {
        not null when name.EndsWith("password", StringComparison.OrdinalIgnoreCase) => "…",
        not null when name.Equals("power", StringComparison.OrdinalIgnoreCase) =>
            value.GetValueKind() == JsonValueKind.String ? FenceSecrets.Mask(value.GetValue<string>()) : "…",
        JsonObject fields => new JsonObject(fields.Select(field => KeyValuePair.Create(field.Key, Shown(field.Value, field.Key)))),
        JsonArray items => new JsonArray([.. items.Select(item => Shown(item))]),
        JsonValue text when text.TryGetValue<string>(out var written) => SecretText.IsSecret(name, written) ? "…" : SecretText.Mask(VaultPlace.Split(written).Place),
        _ => value?.DeepClone(),
    };

    private static async Task<long> PutAsync(LocalNode local, string key, AuditRecord record, long revision, CancellationToken cancellationToken) =>
        await local.RetryingRegistry.PutAsync(key, record, RegistryJson.Default.AuditRecord, revision, cancellationToken) switch
        {
            CommitOutcome.Committed committed => committed.Revision,
            CommitOutcome.Unknown unknown => throw new StoreUnavailableException($"The cluster store did not respond: {unknown.Reason}"),
            _ => throw new StoreUnavailableException("An audit record with the same key already exists."),
        };

    private async Task FinishAsync(LocalNode local, string key, AuditRecord done, long revision)
    {
        try
        {
            await PutAsync(local, key, done, revision, CancellationToken.None);
            await TrimAsync(local);
        }
        catch (HoldfastException)
        {
            // The change is made and its record says who asked for it; that it worked is in the journal.
        }
    }

    private static async Task TrimAsync(LocalNode local)
    {
        if (RandomNumberGenerator.GetInt32(ForgetEvery) != 0) return;
        var store = local.RetryingRegistry.Store;
        var keys = (await store.ReadAsync(RegistryKeys.Audit, CancellationToken.None)).Records.Keys;
        StoreWrite[] old =
            [.. Surplus(keys).Take(StoreTransaction.MaxOperations).Select(key => new StoreWrite(key, null))];
        if (old.Length > 0) await store.CommitAsync(new([], [.. old]), CancellationToken.None);
    }
}
