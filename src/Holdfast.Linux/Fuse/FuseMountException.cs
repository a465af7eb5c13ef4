namespace Holdfast.Linux.Fuse;

/// <summary>Mounting or unmounting failed. The message names the directory and the cause.</summary>
public sealed class FuseMountException(string message, string hint, bool isBusy = false) : IOException(message)
{
    /// <summary>Gets the next step for the user.</summary>
    public string Hint => hint;

    /// <summary>Gets whether an unmount failed because the mount is in use.</summary>
    public bool IsBusy => isBusy;

    public static FuseMountException InUse(string path, string users) =>
        new($"{path} is in use by {users}.", "Stop those programs or containers, or remove that mount.", isBusy: true);
}
