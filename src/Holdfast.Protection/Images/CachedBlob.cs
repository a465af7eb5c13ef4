using System.Buffers;
using Holdfast.Vault.Blobs;

namespace Holdfast.Protection.Images;

/// <summary>A blob in a pooled buffer. The cache, the load and each reader hold one reference to it.</summary>
internal sealed class CachedBlob(BlobId id, int maxLength)
{
    private readonly TaskCompletionSource _loaded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly byte[] _buffer = ArrayPool<byte>.Shared.Rent(maxLength);
    private int _references = 1;

    public BlobId Id => id;

    public Task Loaded => _loaded.Task;

    /// <summary>Gets the length of the content. In a damaged image it may exceed the buffer.</summary>
    public int Length { get; private set; } = -1;

    public bool IsFilled => Length >= 0;

    public ReadOnlySpan<byte> Content => _buffer.AsSpan(0, Length);

    public void Fill(ReadOnlySpan<byte> content)
    {
        _ = content.TryCopyTo(_buffer);
        Length = content.Length;
    }

    /// <summary>Ends the load and releases its reference.</summary>
    public void Complete(Exception? failure)
    {
        if (failure is null)
            _loaded.SetResult();
        else
            _loaded.SetException(failure);
        Release();
    }

    public CachedBlob Retain()
    {
        Interlocked.Increment(ref _references);
        return this;
    }

    public void Release()
    {
        if (Interlocked.Decrement(ref _references) == 0)
            ArrayPool<byte>.Shared.Return(_buffer);
    }
}
