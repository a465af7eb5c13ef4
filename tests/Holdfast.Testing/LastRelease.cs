namespace Holdfast.Testing;

/// <summary>The release in <c>packaging/releases</c>, from which this build must upgrade.</summary>
public static class LastRelease
{
    private static readonly string Root = FindRoot(AppContext.BaseDirectory);

    /// <summary>Gets the first 8 characters of its commit.</summary>
    public static string Name => File.ReadLines(Path.Join(Root, "packaging/releases")).Single()[..8];

    /// <summary>Gets the directory into which <c>./build --released</c> builds it.</summary>
    public static string Directory => Path.Join(Root, "artifacts/released", Name);

    public static string Program => Path.Join(Directory, "holdfast");

    private static string FindRoot(string directory) =>
        File.Exists(Path.Join(directory, "Holdfast.slnx")) ? directory : FindRoot(Path.GetDirectoryName(directory)!);
}
