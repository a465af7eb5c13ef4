namespace Holdfast.Cli.Tests.Compatibility.Snapshots;

/// <summary>Everything in this build that programs can rely on.</summary>
internal static class PublicInterface
{
    public static IReadOnlyList<InterfaceEntry> Describe()
    {
        InterfaceEntry[] entries =
        [
            .. CommandInterface.Describe(),
            .. CodeInterface.Describe(),
            .. JsonInterface.Describe(),
            .. EnvironmentInterface.Describe(),
            .. YamlInterface.Describe(),
            .. RestInterface.Describe(),
        ];
        return
        [
            .. entries
                .GroupBy(entry => entry.Name)
                .OrderBy(group => group.Key, StringComparer.Ordinal)
                .Select(group => new InterfaceEntry(
                    group.Key,
                    new SortedSet<string>(group.SelectMany(entry => entry.Members), StringComparer.Ordinal)
                )),
        ];
    }
}
