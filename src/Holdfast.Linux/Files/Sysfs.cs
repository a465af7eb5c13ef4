namespace Holdfast.Linux.Files;

/// <summary>Reads the kernel's device attributes.</summary>
public static class Sysfs
{
    /// <summary>Returns an attribute's text; null if it is empty, or the device lacks it or refuses to read it.</summary>
    public static string? Attribute(string? directory, string name)
    {
        try
        {
            return directory is not null && File.ReadAllText(Path.Join(directory, name)).Trim() is { Length: > 0 } text
                ? text
                : null;
        }
        catch (IOException)
        {
            return null;
        }
    }
}
