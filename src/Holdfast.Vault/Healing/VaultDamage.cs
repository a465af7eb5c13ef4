using System.Collections.Immutable;
using Holdfast.Vault.Blobs;

namespace Holdfast.Vault.Healing;

/// <summary>What is known to be wrong with a vault. Files are given by their names (README.md).</summary>
public sealed record VaultDamage
{
    public static VaultDamage None { get; } = new();

    /// <summary>Gets the number of errors that are not healed.</summary>
    public int Errors { get; init; }

    /// <summary>Gets since when there have been errors.</summary>
    public DateTimeOffset? Found { get; init; }

    /// <summary>Gets the first error.</summary>
    public string? Summary { get; init; }

    public ImmutableSortedSet<string> MissingPacks
    {
        get;
        init => field = value ?? [];
    } = [];

    public ImmutableSortedSet<string> DamagedPacks
    {
        get;
        init => field = value ?? [];
    } = [];

    public ImmutableSortedSet<string> IndexFiles
    {
        get;
        init => field = value ?? [];
    } = [];

    /// <summary>Gets the damaged snapshot files whose snapshots were written again.</summary>
    public ImmutableSortedSet<string> ReplacedSnapshots
    {
        get;
        init => field = value ?? [];
    } = [];

    /// <summary>Gets when test restores failed, by snapshot ID.</summary>
    public ImmutableSortedDictionary<string, DateTimeOffset> FailedTests
    {
        get;
        init => field = value ?? NoTests;
    } = NoTests;

    /// <summary>Gets the finding of a repair that took lost blobs out of the index.</summary>
    internal static VaultDamage OfRepair => new() { Errors = 1, Summary = "a repair found that data is lost" };

    /// <summary>Gets the packs that nothing new may depend on.</summary>
    internal IEnumerable<BlobId> LostPacks => IdsOf(MissingPacks.Concat(DamagedPacks));

    private static ImmutableSortedDictionary<string, DateTimeOffset> NoTests =>
        ImmutableSortedDictionary<string, DateTimeOffset>.Empty;

    internal static IEnumerable<BlobId> IdsOf(IEnumerable<string> names) =>
        names.Select(name => BlobId.TryParse(name, out var id) ? id : default).Where(id => !id.IsNone);

    internal static ImmutableSortedSet<string> NamesOf(IEnumerable<BlobId> ids) => [.. ids.Select(id => id.ToString())];

    internal static VaultDamage OfError(string summary, DateTimeOffset now) =>
        new()
        {
            Errors = 1,
            Summary = summary,
            Found = now,
        };

    internal VaultDamage Union(VaultDamage other) =>
        new()
        {
            Errors = Math.Max(Errors, other.Errors),
            Found = Found ?? other.Found,
            Summary = Summary ?? other.Summary,
            MissingPacks = MissingPacks.Union(other.MissingPacks),
            DamagedPacks = DamagedPacks.Union(other.DamagedPacks),
            IndexFiles = IndexFiles.Union(other.IndexFiles),
            ReplacedSnapshots = ReplacedSnapshots.Union(other.ReplacedSnapshots),
            FailedTests = FailedTests.SetItems(other.FailedTests),
        };
}
