using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Policies;

namespace Holdfast.Management.Policies.Kinds;

/// <summary>A block device or an image file, such as the disk of a VM that is switched off.</summary>
internal sealed class ImageKind : ItemKind
{
    private const string NeedsLvm = "If the device is mounted, it must be an LVM logical volume.";

    private static readonly ItemForm OfFile = ItemForm.OnNode("Image file");

    private static readonly ItemForm OfRoleDisk = ItemForm
        .OnNode("Image of a role's disk")
        .With(Stage.Backup, ItemForm.RunPolicy, $"{NeedsLvm} Otherwise, use a 'shared-volume' item.")
        .With(Stage.RecoveryInPlace, "holdfast recover volume");

    private static readonly ItemForm OfDevice = ItemForm
        .OnNode("Image of another device")
        .With(Stage.Backup, ItemForm.RunPolicy, NeedsLvm)
        .WithoutRebuild("A rebuild writes only to the disks of roles. Use 'holdfast restore' for other devices.");

    public override ThingKind? Type => ThingKind.Image;

    public override string Word => "image";

    public override string FleetWord => Word;

    public override IReadOnlyList<ItemForm> Forms => [OfFile, OfRoleDisk, OfDevice];

    public override ItemForm FleetForm => ItemForm.InFleet("Image on a fleet machine");

    internal override ItemKeys Keys => ItemKeys.Node | ItemKeys.With;

    internal override string JobKind => "image";

    internal override bool CanBoot => true;

    internal override bool ReadsFiles => false;

    internal override bool Matches(PolicyFleetItem item) => item.Image is not null;

    internal override void Validate(PolicyThing item, Action<string, string> report)
    {
        if (Pattern.IsPattern(item.Name))
            report("name", "cannot be a pattern. Specify one device or image file.");
        else
            ItemPlaces.CheckPath(item, item.Name, report);
        if (item is { With: null, Node: null })
            report("node", "is missing; set 'node' to the node that has the image, or 'with' to its role.");
    }

    internal override void Validate(PolicyFleetItem item, Action<string, string> report)
    {
        if (!ItemPlaces.IsLinuxPath(item.Image))
            report("image", "must be the absolute path of a device or an image file on Linux.");
    }

    internal override IEnumerable<ProtectedThing> Find(PolicyThing item, PolicyInventory inventory) =>
        ItemPlaces.Of(item, inventory).Select(place => Create(item.Name, place.Node, place.Role, [item.Name], []));

    internal override ItemForm FormOf(ProtectedThing item, Policy policy, PolicyInventory inventory) =>
        !item.Name.StartsWith("/dev/", StringComparison.Ordinal) ? OfFile
        : inventory.Things.Any(disk => disk.Kind == ThingKind.SharedVolume && disk.Role == item.Role) ? OfRoleDisk
        : OfDevice;

    internal override IEnumerable<string> ProbedPaths(ProtectedThing item) => item.Paths;

    internal override SourceQuery? SourceOf(ProtectedThing item, PolicyInventory inventory) =>
        new(item.Paths, IsImage: true);

    internal override JobText Backup(JobText job, Policy policy, ProtectedThing item) =>
        job.Add(policy.Schedule)
            .Add("consistency", policy.Consistency)
            .Add("path", item.Name)
            .Add("tags", TagsOf(item));

    internal override (IReadOnlyList<string> Paths, string? File, string? Engine) FleetSource(PolicyFleetItem item) =>
        ([item.Image!], null, null);
}
