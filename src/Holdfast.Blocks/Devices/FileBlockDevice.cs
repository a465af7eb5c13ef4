using System.Runtime.InteropServices;
using Holdfast.Blocks.State;
using Holdfast.Linux.Native;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Blocks.Devices;

/// <summary>A raw image file or a block device, locked by this process. No request blocks its caller.</summary>
public sealed class FileBlockDevice : IBlockDevice
{
    private const string FullCode = "image.disk-full";

    // Overwrites succeed on a full disk, so one success does not show that there is space again.
    private static readonly TimeSpan FullProblemLifetime = TimeSpan.FromMinutes(10);
    private static readonly byte[] Zeroes = new byte[64 * 1024];

    private readonly SafeFileHandle _file;
    private readonly string _path;
    private readonly ProblemLog _problems;
    private readonly TimeProvider _time;
    private readonly SemaphoreSlim _flushing = new(1);

    // A slow disk must leave pool threads for other disks and for the control socket.
    private readonly SemaphoreSlim _threads = new(16);
    private long _flushesStarted;
    private long _lastFullAt;
    private int _flushErrno;

    internal FileBlockDevice(string path, (SafeFileHandle, long) file, ProblemLog problems, TimeProvider time)
    {
        (_path, _problems, _time) = (path, problems, time);
        (_file, Length) = file;
    }

    public long Length { get; }

    /// <exception cref="HoldfastException"><c>image.unusable</c> or <c>image.in-use</c>.</exception>
    public static FileBlockDevice Open(string path, ProblemLog problems, TimeProvider time) =>
        new(path, ImageFileLock.Open(path), problems, time);

    public ValueTask ReadAsync(long offset, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        var cached = ReadCached(offset, buffer.Span);
        return cached == buffer.Length ? default : ReadUncachedAsync(offset + cached, buffer[cached..]);
    }

    public ValueTask WriteAsync(long offset, ReadOnlyMemory<byte> data, CancellationToken cancellationToken) =>
        RunAsync("written", () => Write(offset, data.Span));

    public ValueTask ZeroAsync(long offset, long length, CancellationToken cancellationToken) =>
        RunAsync("written", () => Zero(offset, length));

    public async ValueTask FlushAsync(CancellationToken cancellationToken)
    {
        var startedEarlier = Volatile.Read(ref _flushesStarted);
        await _flushing.WaitAsync(cancellationToken);
        try
        {
            // A flush that began after this one was requested has covered its writes.
            if (_flushErrno != 0 || _flushesStarted == startedEarlier)
                await RunAsync("flushed", Flush);
        }
        finally
        {
            _flushing.Release();
        }
    }

    public ValueTask DisposeAsync()
    {
        _file.Dispose();
        return default;
    }

    private unsafe int ReadCached(long offset, Span<byte> buffer)
    {
        fixed (byte* start = buffer)
        {
            var vector = new LibC.BufferVector { Start = start, Length = (nuint)buffer.Length };
            return (int)Math.Max(0, LibC.preadv2(_file, &vector, 1, offset, LibC.ReadWithoutWaiting));
        }
    }

    private ValueTask ReadUncachedAsync(long offset, Memory<byte> buffer) =>
        RunAsync("read", () => Read(offset, buffer.Span));

    private void Read(long offset, Span<byte> buffer)
    {
        for (var done = 0; done < buffer.Length; )
        {
            var count = RandomAccess.Read(_file, buffer[done..], offset + done);
            done += count > 0 ? count : throw new IOException("It was truncated", Errno.InputOutput);
        }
    }

    private void Write(long offset, ReadOnlySpan<byte> data)
    {
        RandomAccess.Write(_file, data, offset);
        if (_lastFullAt != 0 && _time.GetElapsedTime(_lastFullAt) > FullProblemLifetime)
        {
            _lastFullAt = 0;
            _problems.Resolve(FullCode);
        }
    }

    private void Zero(long offset, long length)
    {
        if (LibC.fallocate(_file, LibC.PunchHole | LibC.KeepSize, offset, length) == 0)
            return;
        for (var done = 0L; done < length; done += Zeroes.Length)
            Write(offset + done, Zeroes.AsSpan(0, (int)Math.Min(Zeroes.Length, length - done)));
    }

    private void Flush()
    {
        Interlocked.Increment(ref _flushesStarted);
        if (LibC.fdatasync(_file) != 0)
            _flushErrno = Marshal.GetLastPInvokeError();

        // Linux reports a failed writeback once and drops the data, so a later success would be false.
        if (_flushErrno != 0)
            throw new IOException(Marshal.GetPInvokeErrorMessage(_flushErrno), _flushErrno);
    }

    private async ValueTask RunAsync(string verb, Action request)
    {
        await _threads.WaitAsync();
        try
        {
            await Task.Run(request);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            var errno = Errno.Of(error);
            var isFull = errno is Errno.NoSpace or Errno.QuotaExceeded && _flushErrno == 0;
            var message = $"The image {_path} cannot be {verb}: {error.Message.TrimEnd('.')}.";
            if (isFull)
                _lastFullAt = _time.GetTimestamp();
            _problems.Report(
                isFull
                    ? new(ErrorKind.Unavailable, FullCode, message, "Free some space on its file system.")
                    : new(ErrorKind.Unavailable, "image.io-error", message, "Check its disk, then restart the target.")
            );
            throw new BlockDeviceException(errno, message, error);
        }
        finally
        {
            _threads.Release();
        }
    }
}
