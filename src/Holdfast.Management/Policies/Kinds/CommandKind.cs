using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Policies;

namespace Holdfast.Management.Policies.Kinds;

/// <summary>The output of a command on a fleet machine. A node uses a pre-command and a directory instead.</summary>
internal sealed class CommandKind : ItemKind
{
    public override ThingKind? Type => null;

    public override string Word => "command";

    public override string FleetWord => Word;

    public override IReadOnlyList<ItemForm> Forms => [];

    public override ItemForm FleetForm { get; } =
        ItemForm
            .InFleet("Dump on a fleet machine")
            .Without(Stage.RecoveryInPlace, "Holdfast cannot load a dump. Restore its file, and load that.");

    internal override ItemKeys Keys => ItemKeys.AllowEmpty;

    internal override bool Matches(PolicyFleetItem item) => item.Command is not null;

    internal override void Validate(PolicyFleetItem item, Action<string, string> report)
    {
        if (!ItemPlaces.IsFileName(item.File))
            report("file", "must name the command's output with letters, digits, '.', '_' and '-', such as shop.bak.");
    }

    internal override IEnumerable<(string Key, int Format)> FindNewKeys(PolicyFleetItem item) =>
        item.MinSize is null ? [] : [("min-size", SqlServerSource.SinceFormat)];

    internal override IEnumerable<ProtectedThing> Find(PolicyThing item, PolicyInventory inventory) => [];
}
