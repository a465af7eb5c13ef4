using Holdfast.Linux.Fuse;

namespace Holdfast.Volumes.Server;

/// <summary>
/// Remembers a failed sync. The kernel reports one only once, and then treats the lost pages as written.
/// </summary>
internal sealed class DiskHealth
{
    private volatile string? _failure;

    public void Fail(string cause) => _failure ??= cause;

    /// <summary>Runs calls that must not fail. After one failure, none succeeds.</summary>
    /// <exception cref="DiskFailedException">These or earlier calls failed.</exception>
    public void Require(Action calls)
    {
        try
        {
            if (_failure is null)
                calls();
        }
        catch (FuseException error)
        {
            Fail(error.Message);
        }

        if (_failure is not null)
            throw new DiskFailedException(_failure);
    }
}
