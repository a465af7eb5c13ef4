namespace Holdfast.Cli.Tests.Compatibility.Snapshots;

/// <summary>What programs can use of this build.</summary>
internal static class PublicInterface
{
    /// <param name="manual">Limits it to what is documented; null for everything.</param>
    public static IReadOnlyList<InterfaceEntry> Describe(Manual? manual) =>
        InterfaceEntry.Merge([
            .. CommandInterface.Describe(withHidden: manual is null),
            .. CodeInterface.Describe(manual),
            .. JsonInterface.Describe(manual),
            .. EnvironmentInterface.Describe(manual),
            .. YamlInterface.Describe(manual),
            .. RestInterface.Describe(),
        ]);
}
