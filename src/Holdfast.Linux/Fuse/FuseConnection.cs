using System.Buffers;
using System.Runtime.InteropServices;
using Holdfast.Linux.Native;

namespace Holdfast.Linux.Fuse;

/// <summary>Reads requests from <c>/dev/fuse</c> on dedicated threads. It owns the descriptor.</summary>
#pragma warning disable CA1001 // Handlers may hold the token after the end, and its source has no timer.
internal sealed class FuseConnection(int device, FuseFileSystem files, FuseOptions options)
#pragma warning restore CA1001
{
    private const int MaxWrite = 1 << 20;
    private const int BufferSize = MaxWrite + 4096;
    private const int LargeRequest = 64 << 10;
    private const uint MinorVersion = 33; // Linux 5.11; older kernels leave out the capabilities that they lack.

    private readonly FuseDispatcher _dispatcher = new(files, options.OnError);
    private readonly Lock? _readingTurn = options.KeepsOrder ? new() : null;
    private readonly FuseInterrupts _interrupts = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _handlers = 1; // Running handlers, plus one until the stop.
    private int _deviceUsers = 1; // Threads, plus one until the handlers have ended.
    private int _isStopped;

    /// <summary>Gets a task that completes when no handler is running or will be called.</summary>
    public Task Ended => _ended.Task;

    /// <summary>Answers INIT and starts the threads.</summary>
    public void Start()
    {
        var buffer = new byte[BufferSize];
        var length = Receive(buffer);
        var init = new FuseMessage(buffer, length);
        if (length == 0 || init.Opcode != FuseOpcode.Init || init.UInt32(0) != 7)
            throw new IOException("The kernel did not start FUSE protocol 7.");

        var capabilities = Wanted() & (FuseCapabilities)init.UInt32(12);
        _dispatcher.HasExtendedSetXattr = capabilities.HasFlag(FuseCapabilities.SetXattrExt);
        var more = capabilities.HasFlag(FuseCapabilities.InitExt)
            ? FuseCapabilities2.DirectIOAllowMmap & (FuseCapabilities2)init.UInt32(16)
            : 0;
        new FuseReply(device, init.Unique).Value(
            new FuseInitOut(
                7,
                MinorVersion,
                init.UInt32(8),
                capabilities,
                64,
                48,
                MaxWrite,
                1,
                MaxWrite / 4096,
                0,
                more
            )
        );
        for (var i = 0; i < options.Threads; i++)
        {
            Interlocked.Increment(ref _deviceUsers);
            new Thread(Serve) { IsBackground = true, Name = "FUSE" }.Start();
        }
    }

    /// <summary>Cancels the waiting handlers and calls no more.</summary>
    public void Stop()
    {
        if (Interlocked.Exchange(ref _isStopped, 1) != 0)
            return;
        _ = _stopping.CancelAsync();
        _interrupts.InterruptAll();
        LeaveHandler();
    }

    /// <summary>Puts the file system on a directory again. It fails if the connection has ended.</summary>
    public bool TryMountAgain(string path)
    {
        if (!TryEnterHandler()) // That keeps the descriptor open.
            return false;
        var isMounted = FuseMounter.TryMount(path, options, device);
        LeaveHandler();
        return isMounted;
    }

    /// <summary>Sends a notification. Returns the errno, or 0.</summary>
    public int Notify(int code, ReadOnlySpan<byte> message, int unreadableBytes)
    {
        if (!TryEnterHandler())
            return Errno.NotConnected;
        var error = new FuseReply(device, 0).Notify(code, message, unreadableBytes);
        LeaveHandler();
        return error;
    }

    private FuseCapabilities Wanted() =>
        FuseCapabilities.AsyncRead
        | FuseCapabilities.BigWrites
        | FuseCapabilities.AsyncDirectIO
        | FuseCapabilities.ParallelDirOps
        | FuseCapabilities.MaxPages
        | FuseCapabilities.SetXattrExt
        | (options.ReadDirectoryPlus ? FuseCapabilities.ReadDirPlus | FuseCapabilities.ReadDirPlusAuto : 0)
        | (options.HandlesLocks ? FuseCapabilities.PosixLocks | FuseCapabilities.FlockLocks : 0)
        | (options.MapsDirectFiles ? FuseCapabilities.InitExt : 0)
        | (options.RevalidatesPages ? FuseCapabilities.AutoInvalidateData : 0)
        | (options.PosixAcls ? FuseCapabilities.PosixAcl | FuseCapabilities.DontMask : 0)
        | (options.WritebackCache ? FuseCapabilities.WritebackCache : 0)
        | (options.ClearsPrivileges ? FuseCapabilities.HandleKillPrivV2 : 0);

    private void Serve()
    {
        var buffer = ArrayPool<byte>.Shared.Rent(BufferSize);
        var interrupted = new CancellationTokenSource();
        while (ReceiveInTurn(buffer) is > 0 and var length)
        {
            var message = new FuseMessage(buffer, length);
            var (opcode, unique) = (message.Opcode, message.Unique);
            if (!TryEnterHandler())
            {
                new FuseReply(device, unique).Fail(Errno.NotConnected);
                if (Ended.IsCompleted) // Until then, a notification may be waiting for the next request.
                    break;
                continue;
            }

            var handling = Handle(message, interrupted.Token);
            if (handling.IsCompleted)
            {
                handling.GetAwaiter().GetResult();
                LeaveHandler();
                continue;
            }

            // Only a request that waits needs a token of its own, and only a write needs its buffer.
            var keepsBuffer = opcode == FuseOpcode.Write && !options.CopiesWrites;
            _ = FinishAsync(handling, unique, interrupted, keepsBuffer ? buffer : null);
            interrupted = new();
            if (keepsBuffer)
                buffer = ArrayPool<byte>.Shared.Rent(BufferSize);
        }

        if (_readingTurn?.IsHeldByCurrentThread == true)
            _readingTurn.Exit();
        Stop();
        ReleaseDevice();
    }

    /// <summary>Keeps the turn to read through small requests, because waking another thread costs more.</summary>
    private int ReceiveInTurn(byte[] buffer)
    {
        if (_readingTurn?.IsHeldByCurrentThread == false)
            _readingTurn.Enter();
        var length = Receive(buffer);
        if (length >= LargeRequest)
            _readingTurn?.Exit();
        return length;
    }

    private ValueTask Handle(FuseMessage message, CancellationToken interrupted)
    {
        switch (message.Opcode)
        {
            case FuseOpcode.Forget or FuseOpcode.BatchForget:
                _dispatcher.Forget(message);
                return default;
            case FuseOpcode.Interrupt:
                _interrupts.Interrupt(message.UInt64(0));
                return default;
            default:
                var request = message.ToRequest(interrupted, _stopping.Token);
                return _dispatcher.DispatchAsync(message, request, new(device, message.Unique));
        }
    }

    private async Task FinishAsync(
        ValueTask handling,
        ulong unique,
        CancellationTokenSource interrupted,
        byte[]? buffer
    )
    {
        _interrupts.Add(unique, interrupted);
        try
        {
            await handling;
        }
        finally
        {
            _interrupts.Remove(unique);
            if (buffer is not null)
                ArrayPool<byte>.Shared.Return(buffer);
            LeaveHandler();
        }
    }

    /// <summary>Waits for a request and returns its length, or 0 when the connection has ended.</summary>
    private unsafe int Receive(byte[] buffer)
    {
        fixed (byte* start = buffer)
        {
            while (true)
            {
                var length = LibC.read(device, start, BufferSize);
                if (length >= 0)
                    return (int)length;
                if (Marshal.GetLastPInvokeError() is not (Errno.Interrupted or Errno.WouldBlock or Errno.NoSuchFile))
                    return 0;
            }
        }
    }

    private bool TryEnterHandler()
    {
        // Never from 0: the count reaches it only once.
        while (Volatile.Read(ref _isStopped) == 0 && Volatile.Read(ref _handlers) is > 0 and var count)
        {
            if (Interlocked.CompareExchange(ref _handlers, count + 1, count) == count)
                return true;
        }

        return false;
    }

    private void LeaveHandler()
    {
        if (Interlocked.Decrement(ref _handlers) != 0)
            return;
        ReleaseDevice();
        _ended.SetResult();
    }

    // A descriptor that was closed earlier could be reused, and a late reply would be written to another file.
    private void ReleaseDevice()
    {
        if (Interlocked.Decrement(ref _deviceUsers) == 0)
            _ = LibC.close(device);
    }
}
