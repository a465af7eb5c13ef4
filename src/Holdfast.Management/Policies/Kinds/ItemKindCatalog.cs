using Holdfast.Contracts.Policies;

namespace Holdfast.Management.Policies.Kinds;

/// <summary>The kinds of item. The first one that matches an item is its kind.</summary>
public sealed class ItemKindCatalog(IReadOnlyList<ItemKind> all)
{
    public static ItemKindCatalog Default { get; } =
        new([
            new CommandKind(),
            new SqlServerKind(),
            new DirectoryKind(),
            new VolumeKind(),
            new SharedVolumeKind(),
            new ImageKind(),
            new DatabaseKind(),
            new ClusterKind(),
            new MachineKind(),
            new NodeVolumesKind(),
        ]);

    public IReadOnlyList<ItemKind> All => all;

    /// <summary>Gets the kind that each value of the API stands for when an item has no further keys.</summary>
    public IEnumerable<ItemKind> Plain => all.Select(kind => kind.Type).OfType<ThingKind>().Distinct().Select(Of);

    /// <summary>Gets the forms of all kinds: first those on nodes, then those on fleet machines.</summary>
    public IEnumerable<ItemForm> Forms =>
        Plain
            .Union(all)
            .SelectMany(kind => kind.Forms)
            .Concat(all.Select(kind => kind.FleetForm).OfType<ItemForm>())
            .DistinctBy(form => form.Name);

    public ItemKind Of(ThingKind type) => Of(new PolicyThing { Kind = type, Name = "" });

    /// <exception cref="HoldfastException">Code <c>policy.invalid</c>: the API took a number for the kind.</exception>
    public ItemKind Of(PolicyThing item) =>
        all.FirstOrDefault(kind => kind.Matches(item))
        ?? throw new HoldfastException(ErrorKind.Invalid, "policy.invalid", $"kind: '{item.Kind}' is not known.");

    /// <summary>An item without any source counts as files, and its validation says so.</summary>
    public ItemKind Of(PolicyFleetItem item) => all.FirstOrDefault(kind => kind.Matches(item)) ?? Of(ThingKind.Tree);
}
