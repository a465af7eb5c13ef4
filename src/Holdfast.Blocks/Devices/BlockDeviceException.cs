namespace Holdfast.Blocks.Devices;

/// <summary>One request to a disk failed.</summary>
/// <param name="errno">The Linux error number, such as ENOSPC or EIO.</param>
public sealed class BlockDeviceException(int errno, string message, Exception? inner = null)
    : IOException(message, inner)
{
    public int Errno { get; } = errno;
}
