namespace Holdfast.Protection.Machines;

/// <summary>Paths in a restored machine that is mounted on this one.</summary>
internal static class RestoredPath
{
    /// <summary>Joins them, unless a symlink or <c>..</c> could lead to a file of this machine instead.</summary>
    /// <exception cref="HoldfastException"><c>machine.damaged</c>.</exception>
    public static string Of(string root, string path)
    {
        var joined = root;
        foreach (var name in path.Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            joined = Path.Join(joined, name);
            if (name == ".." || new FileInfo(joined).LinkTarget is not null)
                throw MachineSnapshot.Damaged($"{path} must be changed, but leads through a symlink or '..'");
        }

        return joined;
    }
}
