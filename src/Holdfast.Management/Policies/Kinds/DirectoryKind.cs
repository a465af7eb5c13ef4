using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Policies;

namespace Holdfast.Management.Policies.Kinds;

/// <summary>A directory with everything below it; on a fleet machine, several.</summary>
internal class DirectoryKind : ItemKind
{
    internal static readonly ItemForm OfSystem = ItemForm
        .OnNode("Files of the system, such as / or /etc")
        .WithoutRebuild("A new host has its own system directories. Use 'holdfast restore' for the files you need.");

    private static readonly ItemForm OnNode = ItemForm.OnNode("Directory on a node");

    private static readonly ItemForm InRole = ItemForm.OnNode("Directory of a role");

    private static readonly ItemForm Shared = ItemForm
        .OnNode("Directory that all nodes share")
        .WithoutRebuild("Network storage may still be in use. If it is lost too, use 'holdfast restore'.");

    private static readonly ItemForm Dump = ItemForm
        .OnNode("Dump that a pre-command writes")
        .With(Stage.TestRestore, "verification.verify", "The files are compared, but not loaded.")
        .Without(Stage.RecoveryInPlace, "If the pre-command writes a dump, restore its file and load that yourself.")
        .With(Stage.Rebuild, ItemForm.Rebuild, "A role that has only the dump stays stopped until you load it.")
        .With(Stage.BackupAfterRebuild, ItemForm.ResumeJob);

    public override ThingKind? Type => ThingKind.Tree;

    public override string Word => "tree";

    public override string DocumentedWord => "directory";

    public override string FleetWord => "files";

    public override IReadOnlyList<ItemForm> Forms => [OnNode, InRole, Shared, OfSystem, Dump];

    public override ItemForm FleetForm => ItemForm.InFleet("Files on a fleet machine");

    internal override ItemKeys Keys => ItemKeys.Node | ItemKeys.With | ItemKeys.Exclude | ItemKeys.AllowEmpty;

    internal override bool StaysOnOneFileSystem => false;

    internal override bool Matches(PolicyFleetItem item) => !item.Paths.IsEmpty;

    internal override void Validate(PolicyThing item, Action<string, string> report)
    {
        if (Pattern.IsPattern(item.Name))
            report("name", "cannot be a pattern. Specify the parent directory and use exclude.");
        else
            ItemPlaces.CheckPath(item, item.Name is [.., not '/', '/'] ? item.Name[..^1] : item.Name, report);
    }

    internal override void Validate(PolicyFleetItem item, Action<string, string> report)
    {
        foreach (var (index, path) in item.Paths.Index().Where(path => ItemPlaces.IsLine(path.Item)))
        {
            if (!IsAbsolute(path))
                report($"paths[{index}]", $@"is '{path}'; it must be an absolute path, such as /home or 'C:\Users'.");
            else if (Pattern.IsPattern(path))
                report($"paths[{index}]", "cannot be a pattern. Specify the parent directory and use exclude.");
        }
    }

    internal override IEnumerable<(string Key, int Format)> FindNewKeys(PolicyThing item) =>
        item.Name is [_, .., '/'] ? [("a trailing slash", 2)] : [];

    internal override IEnumerable<ProtectedThing> Find(PolicyThing item, PolicyInventory inventory) =>
        from place in ItemPlaces.Of(item, inventory)
        let name = Path.TrimEndingDirectorySeparator(item.Name)
        select Create(name, place.Node, place.Role, [item.Name], ItemPlaces.Excludes(item, [item.Name]));

    internal override ItemForm FormOf(ProtectedThing item, Policy policy, PolicyInventory inventory) =>
        item switch
        {
            _ when SystemPaths.Overlap(item.Name) && !IsOnSharedDisk(item, inventory) => OfSystem,
            { Node: null, Role: null } when HasSeveralOwners(policy, inventory) && !IsOnSharedDisk(item, inventory) =>
                Shared,
            _ when policy.Schedule.Rules.ContainsKey("pre-command") => Dump,
            { Role: not null } => InRole,
            _ => OnNode,
        };

    internal override IEnumerable<string> ProbedPaths(ProtectedThing item) => item.Paths;

    private static bool IsOnSharedDisk(ProtectedThing item, PolicyInventory inventory) =>
        inventory
            .Things.Where(known => known.Kind == ThingKind.SharedVolume)
            .SelectMany(disk => disk.Mounts)
            .Any(mount => $"{item.Name}/".StartsWith($"{mount}/", StringComparison.Ordinal));

    private static bool HasSeveralOwners(Policy policy, PolicyInventory inventory) =>
        policy.Schedule.Required.Length != 1 && inventory.Nodes.Count(node => node.RunsJobs) > 1;

    private static bool IsAbsolute(string path) =>
        path is ['/', ..] or ['\\', '\\', _, ..]
        || (path is [var drive, ':', '\\' or '/', ..] && char.IsAsciiLetter(drive));
}
