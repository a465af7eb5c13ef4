using System.Text;

namespace Holdfast.Linux.Native;

/// <summary>Extended attributes (xattr(7)).</summary>
public static class Xattr
{
    /// <summary>Whether a file has an attribute that this process may read. Symbolic links are followed.</summary>
    public static unsafe bool Exists(string path, string name)
    {
        fixed (byte* file = Encoding.UTF8.GetBytes($"{path}\0"))
        fixed (byte* attribute = Encoding.UTF8.GetBytes($"{name}\0"))
            return LibC.getxattr(file, attribute, null, 0) >= 0;
    }
}
