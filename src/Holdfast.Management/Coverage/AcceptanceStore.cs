using System.Text.Json.Serialization;
using Holdfast.Contracts.Coverage;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Link;

namespace Holdfast.Management.Coverage;

/// <summary>Keeps accepted gaps in the document <c>coverage</c>. Earlier releases ignore it, so it needs no record format.</summary>
internal sealed partial class AcceptanceStore(Documents documents)
{
    public const int MaxAcceptances = 1000;
    private const string Name = "coverage";
    private const int CurrentVersion = 1;

    public IReadOnlyList<Acceptance> All => documents.Find(Name, StoreJson.Default.Document)?.Acceptances ?? [];

    public Task PutAsync(Acceptance acceptance, DocumentAudit audit, CancellationToken cancellationToken) =>
        ChangeAsync(
            all =>
                all.Where(other => other.Item != acceptance.Item).Append(acceptance).ToList()
                    is { Count: <= MaxAcceptances } next
                    ? next
                    : throw new HoldfastException(
                        ErrorKind.Conflict,
                        "coverage.too-many",
                        $"At most {MaxAcceptances} items can have accepted gaps.",
                        "Protect some of them, or withdraw their acceptance."
                    ),
            audit,
            cancellationToken
        );

    public Task RemoveAsync(string item, DocumentAudit audit, CancellationToken cancellationToken) =>
        ChangeAsync(all => all.Where(other => other.Item != item), audit, cancellationToken);

    /// <summary>Ends the acceptance of gaps that have closed.</summary>
    /// <param name="evaluated">The acceptances that the report was made with. Later ones may concern newer items.</param>
    public async Task RemoveClosedAsync(
        CoverageReport report,
        IReadOnlyList<Acceptance> evaluated,
        CancellationToken cancellationToken
    )
    {
        var items = report.Items.ToDictionary(item => item.Id);
        foreach (var old in evaluated)
        {
            var remaining = old.Remaining(items.GetValueOrDefault(old.Item));
            if (ReferenceEquals(remaining, old) || Fleet.FleetCoverage.MayHide(report, old.Item))
                continue;
            await ChangeAsync(
                all =>
                    all.Select(one => one.Item == old.Item && one.Details == old.Details ? remaining : one)
                        .OfType<Acceptance>(),
                null,
                cancellationToken
            );
        }
    }

    private Task<Document?> ChangeAsync(
        Func<IReadOnlyList<Acceptance>, IEnumerable<Acceptance>> change,
        DocumentAudit? audit,
        CancellationToken cancellationToken
    ) =>
        documents.ChangeAsync(
            Name,
            StoreJson.Default.Document,
            present => new(CurrentVersion, [.. change(present?.Acceptances ?? [])]),
            audit,
            cancellationToken
        );

    private sealed record Document(int Version, IReadOnlyList<Acceptance> Acceptances);

    [JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
    [JsonSerializable(typeof(Document))]
    private sealed partial class StoreJson : JsonSerializerContext;
}
