using System.Collections.Immutable;

namespace Holdfast.Model.Items;

/// <summary>What links the items of policies to their earlier snapshots. Most items need no entry.</summary>
public sealed record ItemHistories(ImmutableArray<ItemHistory> Items, int Version = ItemHistories.CurrentVersion)
{
    public const int CurrentVersion = 1;

    public static ItemHistories Empty { get; } = new([]);

    /// <summary>Returns what an item's job names are computed from.</summary>
    /// <param name="own">The item's present key and label.</param>
    public JobStem StemOf(string policy, JobStem own)
    {
        if (Find(policy, own.Key)?.Stem is { } first)
            return first;

        // A new item may get the key that another one had first, such as the former name of a node.
        var stem = own;
        for (var number = 2; Items.Any(item => item.Policy == policy && item.Stem?.Key == stem.Key); number++)
            stem = own with { Key = FormattableString.Invariant($"{own.Key}#{number}") };
        return stem;
    }

    /// <summary>Returns the time of the last adopted point of each history.</summary>
    public IEnumerable<Adoption> AdoptionsOf(string policy, string item, string vault) =>
        Find(policy, item)?.Adoptions.Where(adoption => adoption.Vault == vault) ?? [];

    /// <summary>Gives items new keys, all at once. They keep their jobs, and therefore their snapshots.</summary>
    public ItemHistories Rekey(string policy, IReadOnlyCollection<(JobStem From, string To)> changes)
    {
        if (changes.Count == 0)
            return this;
        var keys = changes.SelectMany(change => (string[])[change.From.Key, change.To]).ToHashSet();
        var moved =
            from change in changes
            let adoptions = Find(policy, change.From.Key)?.Adoptions ?? []
            select new ItemHistory(policy, change.To, StemOf(policy, change.From), adoptions);
        return new([.. Items.Where(item => item.Policy != policy || !keys.Contains(item.Item)), .. moved]);
    }

    public ItemHistories Adopt(string policy, string item, Adoption adoption)
    {
        var before = Find(policy, item) ?? new(policy, item, null, []);
        var others = before.Adoptions.RemoveAll(one => (one.Vault, one.History) == (adoption.Vault, adoption.History));
        return new([.. Items.Remove(before), before with { Adoptions = others.Add(adoption) }]);
    }

    public ItemHistories Without(string policy) =>
        Items.Any(item => item.Policy == policy) ? new(Items.RemoveAll(item => item.Policy == policy)) : this;

    private ItemHistory? Find(string policy, string item) =>
        Items.FirstOrDefault(one => one.Policy == policy && one.Item == item);
}

/// <param name="Policy">The policy's ID.</param>
/// <param name="Item">The item's present key.</param>
/// <param name="Stem">Null if the key has never changed.</param>
public sealed record ItemHistory(string Policy, string Item, JobStem? Stem, ImmutableArray<Adoption> Adoptions);

/// <summary>The two parts of a job's name that come from its item.</summary>
/// <param name="Key">What the name's hash is computed from.</param>
/// <param name="Label">What its readable part is made of.</param>
public sealed record JobStem(string Key, string Label);

/// <param name="Vault">The vault's registered name.</param>
/// <param name="Until">The time of the newest point that the preview showed. Later ones are not adopted.</param>
public sealed record Adoption(string Vault, string History, DateTimeOffset Until);
