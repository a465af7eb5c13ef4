using System.Globalization;
using Holdfast.Vault.Appending;
using Holdfast.Vault.Repository;

namespace Holdfast.Protection.Databases;

/// <summary>Every snapshot of a database name takes a number, which outdates the summaries of other writers.</summary>
internal static class ChainSequence
{
    public const string Fact = "sequence";

    public static string SeriesOf(string engine, string name) => $"database/{engine}/{name}";

    /// <summary>A snapshot's number; 0 if an older release wrote it.</summary>
    public static long Of(DatabaseSnapshot entry) =>
        long.TryParse(entry.Facts.Detail(Fact), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : 0;

    public static long LastOf(IEnumerable<DatabaseSnapshot> entries) => entries.Select(Of).DefaultIfEmpty().Max();

    /// <summary>Takes the next number and adds it to the facts of a snapshot that is about to be written.</summary>
    /// <param name="known">At least all snapshots of that name, read under the lock that the caller holds.</param>
    public static async Task<DatabaseFacts> AssignAsync(
        VaultRepository vault,
        DatabaseFacts facts,
        IEnumerable<DatabaseSnapshot> known,
        CancellationToken cancellationToken
    )
    {
        var last = LastOf(known.Where(entry => entry.Facts.Name == facts.Name && entry.Facts.Engine == facts.Engine));
        var markers = new AppendMarkers(vault, SeriesOf(facts.Engine, facts.Name));
        return facts with
        {
            Details = [.. facts.Details, Format(await markers.TakeNextAsync(last, cancellationToken))],
        };
    }

    public static KeyValuePair<string, string> Format(long number) =>
        new(Fact, number.ToString(CultureInfo.InvariantCulture));
}
