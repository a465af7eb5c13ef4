using Holdfast.Contracts.Policies;

namespace Holdfast.Management.Policies.Kinds;

/// <summary>A directory with everything below it; on a fleet machine, several.</summary>
internal class DirectoryKind : ItemKind
{
    public override ThingKind? Type => ThingKind.Tree;

    public override string Word => "tree";

    public override string DocumentedWord => "directory";

    public override string FleetWord => "files";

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

    internal override IEnumerable<string> ProbedPaths(ProtectedThing item) => item.Paths;

    private static bool IsAbsolute(string path) =>
        path is ['/', ..] or ['\\', '\\', _, ..]
        || (path is [var drive, ':', '\\' or '/', ..] && char.IsAsciiLetter(drive));
}
