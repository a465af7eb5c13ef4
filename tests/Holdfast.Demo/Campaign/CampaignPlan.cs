namespace Holdfast.Demo.Campaign;

/// <summary>A reproducible sequence of faults. Their timing against the product is not reproducible.</summary>
/// <param name="Kinds">The kinds to draw from; all if empty.</param>
internal sealed record CampaignPlan(int Seed, int Count, IReadOnlyList<string> Kinds)
{
    /// <summary>Gets the time after which no further fault begins; null for no limit.</summary>
    public TimeSpan? Duration { get; init; }

    /// <summary>Deals the kinds like a deck of cards, so that each occurs about equally often.</summary>
    /// <returns>Each fault with the source of its own choices.</returns>
    public IEnumerable<(string Kind, Random Random)> Deal()
    {
        var random = new Random(Seed);
        string[] deck = [.. (Kinds.Count > 0 ? Kinds : CampaignFaults.All.Keys).Order(StringComparer.Ordinal)];
        for (var index = 0; index < Count; index++)
        {
            if (index % deck.Length == 0)
                random.Shuffle(deck);
            yield return (deck[index % deck.Length], new Random(random.Next()));
        }
    }
}
