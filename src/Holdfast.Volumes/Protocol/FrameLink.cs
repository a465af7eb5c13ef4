using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Holdfast.Volumes.Protocol;

/// <summary>Frames on a stream: the payload's length, a header and the payload. Sending never blocks.</summary>
/// <remarks>
/// One loop receives. The sender that finds the link idle writes for all, so no thread is woken for it. Frames
/// that the receiving loop queues are sent together, before it next reads from the stream.
/// </remarks>
internal sealed class FrameLink<TIn, TOut>(Stream stream) : IAsyncDisposable
    where TIn : unmanaged
    where TOut : unmanaged
{
    private const int BufferSize = 64 << 10;

    private readonly Lock _lock = new();
    private readonly Queue<(TOut Header, Payload Payload)> _queue = [];
    private readonly CancellationTokenSource _closed = new();
    private readonly TaskCompletionSource _writerEnded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly byte[] _output = new byte[BufferSize];
    private readonly byte[] _input = new byte[BufferSize];
    private int _inputStart;
    private int _inputEnd;
    private bool _isWriting;
    private Task? _closing;

    private bool IsClosed => _closing is not null;

    /// <summary>Queues a frame until <see cref="Flush"/>, and takes over the payload.</summary>
    public void Enqueue(in TOut header, Payload payload = default)
    {
        lock (_lock)
        {
            if (!IsClosed)
                _queue.Enqueue((header, payload));
        }
    }

    public void Flush()
    {
        lock (_lock)
        {
            if (_isWriting || _queue.Count == 0)
                return;
            _isWriting = true;
        }

        _ = WriteQueueAsync();
    }

    /// <summary>Receives a header. The caller then reads exactly the payload's length.</summary>
    public async ValueTask<(TIn Header, int Length)> ReceiveAsync()
    {
        var size = sizeof(int) + Unsafe.SizeOf<TIn>();
        while (_inputEnd - _inputStart < size)
        {
            _input.AsSpan(_inputStart.._inputEnd).CopyTo(_input);
            (_inputStart, _inputEnd) = (0, _inputEnd - _inputStart);
            Flush();
            var count = await stream.ReadAsync(_input.AsMemory(_inputEnd), _closed.Token);
            _inputEnd += count > 0 ? count : throw new EndOfStreamException("The connection was closed.");
        }

        var length = MemoryMarshal.Read<int>(_input.AsSpan(_inputStart));
        var header = MemoryMarshal.Read<TIn>(_input.AsSpan(_inputStart + sizeof(int)));
        _inputStart += size;
        return length is >= 0 and <= Wire.MaxData
            ? (header, length)
            : throw new InvalidDataException($"A payload cannot have {length} bytes.");
    }

    public ValueTask ReceivePayloadAsync(Memory<byte> payload)
    {
        var buffered = Math.Min(payload.Length, _inputEnd - _inputStart);
        _input.AsMemory(_inputStart, buffered).CopyTo(payload);
        _inputStart += buffered;
        if (buffered == payload.Length)
            return default;
        Flush();
        return stream.ReadExactlyAsync(payload[buffered..], _closed.Token);
    }

    /// <summary>Drops the queued frames and makes the receiving loop fail.</summary>
    public void Abort()
    {
        lock (_lock)
        {
            if (IsClosed)
                return;
            _closing = Task.Run(CloseStreamAsync);
            _queue.Clear();
            if (!_isWriting)
                _writerEnded.SetResult();
        }
    }

    /// <summary>Aborts, and waits until no borrowed payload is in use.</summary>
    public async ValueTask DisposeAsync()
    {
        Abort();
        await _closing!;
        await _writerEnded.Task;
    }

    private async Task CloseStreamAsync()
    {
        await _closed.CancelAsync();
        await stream.CloseQuietlyAsync();
    }

    private async Task WriteQueueAsync()
    {
        try
        {
            while (FillOutput(out var large) is > 0 and var length)
            {
                await stream.WriteAsync(_output.AsMemory(0, length), _closed.Token);
                if (large.Length > 0)
                    await stream.WriteAsync(large.Memory, _closed.Token);
                large.Release();
                await stream.FlushAsync(_closed.Token);
            }
        }
        catch (Exception)
        {
            Abort(); // The receiving loop reports the end.
            _writerEnded.TrySetResult();
        }
    }

    /// <summary>
    /// Packs frames into the buffer, up to a payload that does not fit. Returns 0 when the writer ends.
    /// </summary>
    private int FillOutput(out Payload large)
    {
        large = default;
        var length = 0;
        var size = sizeof(int) + Unsafe.SizeOf<TOut>();
        lock (_lock)
        {
            while (large.Length == 0 && length + size <= BufferSize && _queue.TryDequeue(out var frame))
            {
                MemoryMarshal.Write(_output.AsSpan(length), frame.Payload.Length);
                MemoryMarshal.Write(_output.AsSpan(length + sizeof(int)), frame.Header);
                length += size;
                if (frame.Payload.Span.TryCopyTo(_output.AsSpan(length)))
                {
                    length += frame.Payload.Length;
                    frame.Payload.Release();
                }
                else
                {
                    large = frame.Payload;
                }
            }

            _isWriting = length > 0;
            if (!_isWriting && IsClosed)
                _writerEnded.TrySetResult();
        }

        return length;
    }
}
