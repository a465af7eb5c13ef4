using Holdfast.Linux.Native;

namespace Holdfast.Vault.Backends;

/// <summary>What a directory's file system says, as back ends say it.</summary>
internal static class DirectoryErrors
{
    public static HoldfastException Gone(DirectoryBackend backend) =>
        new(ErrorKind.Unavailable, "vault.unreachable", $"There is no directory {backend.Location}.",
            "Mount its disk, or create a vault: holdfast vault init", details: new(Errno: Errno.NoSuchFile));

    public static HoldfastException Of(DirectoryBackend backend, Exception error) => Errno.Of(error) switch
    {
        Errno.NoSpace or Errno.QuotaExceeded => BackendErrors.Full(backend, error),
        Errno.ReadOnlyFileSystem or Errno.AccessDenied or Errno.NotPermitted => BackendErrors.ReadOnly(backend, error.Message, error),
        Errno.NoSuchFile or Errno.NotAFolder => Gone(backend),
        Errno.InputOutput or Errno.NoData or Errno.BadMessage or Errno.Corrupt =>
            BackendErrors.Fault(backend, error.Message, error),
        _ => BackendErrors.Unreachable(backend, error.Message, error), // ESTALE, a lost disk.
    };
}
