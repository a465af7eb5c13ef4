using Holdfast.Protection.Scanning;

namespace Holdfast.Sync.Deltas;

/// <summary>A part of a sender's open file, which a receiver in the same process lets the kernel copy.</summary>
internal sealed class SharedRange(Descriptor file, long start, long length)
{
    private readonly TaskCompletionSource _consumed = new();

    public long Length => length;

    /// <summary>Gets a task that completes when the receiver has copied or skipped the range.</summary>
    public Task Consumed => _consumed.Task;

    public void MarkConsumed() => _consumed.SetResult();

    /// <summary>Returns false if the file is shorter by now, or the sender has closed it.</summary>
    public bool TryCopyTo(Descriptor output, Action<long> beforeWrite)
    {
        var isHeld = false;
        try
        {
            file.DangerousAddRef(ref isHeld);
            return FileExtents.TryCopy(file, output, start, start + length, beforeWrite);
        }
        catch (ObjectDisposedException) when (!isHeld)
        {
            return false;
        }
        finally
        {
            if (isHeld)
                file.DangerousRelease();
        }
    }
}
