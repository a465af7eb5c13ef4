namespace Holdfast.Cli.Tests.Compatibility.Snapshots;

/// <summary>One line of a snapshot: a command and its flags, for example. A member is NAME or NAME=DETAIL.</summary>
internal sealed record InterfaceEntry(string Name, IEnumerable<string> Members)
{
    private const string RequirementsSuffix = " requires";

    /// <summary>Lists the inputs that a caller must give. A later build may remove them, but may not add any.</summary>
    public static InterfaceEntry Requirements(string name, IEnumerable<string> inputs) =>
        new(name + RequirementsSuffix, inputs);

    public static InterfaceEntry Parse(string line)
    {
        var parts = line.Split(':', 2);
        return new(parts[0], parts[1].Split(' ', StringSplitOptions.RemoveEmptyEntries));
    }

    /// <summary>Joins the entries that have one name, and sorts them and their members.</summary>
    public static IReadOnlyList<InterfaceEntry> Merge(IEnumerable<InterfaceEntry> entries) =>
        [
            .. entries
                .GroupBy(entry => entry.Name)
                .OrderBy(group => group.Key, StringComparer.Ordinal)
                .Select(group => new InterfaceEntry(
                    group.Key,
                    new SortedSet<string>(group.SelectMany(entry => entry.Members), StringComparer.Ordinal)
                )),
        ];

    /// <summary>Lists what breaks a program that was written against this entry.</summary>
    /// <param name="current">The same entry of a later build; null if it has none.</param>
    public IEnumerable<string> BreakingChanges(InterfaceEntry? current)
    {
        if (current is null)
            return [$"{Name}: removed"];
        if (Name.EndsWith(RequirementsSuffix, StringComparison.Ordinal))
            return current.Members.Except(Members).Select(input => $"{Name}: {input} is now required");
        return Members.Except(current.Members).Select(member => $"{Name}: {member} was removed or changed");
    }

    public override string ToString() => string.Join(' ', [$"{Name}:", .. Members]);
}
