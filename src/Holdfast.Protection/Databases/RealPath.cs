using Holdfast.Protection.Scanning;

namespace Holdfast.Protection.Databases;

/// <summary>Resolves every symlink in a path.</summary>
internal static class RealPath
{
    /// <summary>The resolved path; the absolute path as given if it does not exist.</summary>
    public static string Of(string path) =>
        BytePaths.Resolve(path) ?? Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
}
