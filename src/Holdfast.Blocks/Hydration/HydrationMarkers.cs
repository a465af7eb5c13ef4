using Holdfast.Linux.Files;

namespace Holdfast.Blocks.Hydration;

/// <summary>Empty files that record how far a restore has come.</summary>
internal static class HydrationMarkers
{
    public const string Building = "building";
    public const string Hydrated = "hydrated";
    public const string Unpinned = "unpinned";
    public const string Moving = "moving";
    public const string Moved = "moved";

    public static void Set(string directory, string name) =>
        DurableFile.Write(Path.Join(directory, name), [], UnixFileMode.UserRead | UnixFileMode.UserWrite);
}
