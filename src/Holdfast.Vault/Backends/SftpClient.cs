namespace Holdfast.Vault.Backends;

/// <summary>The file operations of SFTP, for one cancellable piece of work on a session.</summary>
/// <remarks>A refusal is an <see cref="SftpException"/>, and a lost connection an <see cref="IOException"/>.</remarks>
/// <param name="handles">Limits the open handles of all clients that share it.</param>
internal sealed class SftpClient(SftpSession session, SemaphoreSlim? handles, CancellationToken cancellationToken)
{
    private const string Fsync = "fsync@openssh.com";
    private const string PosixRename = "posix-rename@openssh.com";
    private const string StatVfs = "statvfs@openssh.com";

    private const uint ReadFlag = 0x01;
    private const uint CreateNewFlags = 0x02 | 0x08 | 0x20; // WRITE, CREAT and EXCL

    // Every server accepts this size. The window is that of an OpenSSH channel, 2 MiB.
    private const int ChunkBytes = 32 << 10;
    private const int Window = 64;
    private const int DirectoryWindow = 16;

    /// <summary>Returns the attributes of a file or of a link's target, or null if there is none.</summary>
    public async Task<SftpAttributes?> StatAsync(string path) =>
        (await SendAsync(new SftpRequest(SftpMessage.Stat).AddText(path)))
            .ExpectUnless(SftpMessage.Attributes, SftpStatus.NoSuchFile)
            ?.ReadAttributes();

    public Task<byte[]> OpenAsync(string path) =>
        OpenAsync(new SftpRequest(SftpMessage.Open).AddText(path).AddUInt32(ReadFlag).AddUInt32(0));

    public Task<byte[]> CreateAsync(string path, UnixFileMode mode) =>
        OpenAsync(new SftpRequest(SftpMessage.Open).AddText(path).AddUInt32(CreateNewFlags).AddMode(mode));

    /// <summary>Closes a written file. Some servers report a failed write only now.</summary>
    public Task CloseAsync(byte[] handle)
    {
        var closing = CallAsync(new SftpRequest(SftpMessage.Close).AddBytes(handle));
        _ = FreeAfterAsync(closing);
        return closing;
    }

    /// <summary>Closes a handle without waiting for the result.</summary>
    public void Release(byte[] handle) =>
        _ = FreeAfterAsync(session.SendAsync(new SftpRequest(SftpMessage.Close).AddBytes(handle)));

    /// <returns>False if the file ends before the buffer is full.</returns>
    public async Task<bool> ReadAsync(byte[] handle, long offset, Memory<byte> buffer)
    {
        // Replies are copied here and not where they arrive, so that nothing touches the buffer after a failure.
        Queue<(int Start, int Length, Task<SftpReply> Reply)> requests = [];
        for (var next = 0; next < buffer.Length || requests.Count > 0; )
        {
            while (next < buffer.Length && requests.Count < Window)
                next += Request(next, Math.Min(ChunkBytes, buffer.Length - next));

            var (start, length, reply) = requests.Dequeue();
            if ((await reply).ExpectUnless(SftpMessage.Data, SftpStatus.EndOfFile)?.ReadBytes() is not { } data)
                return false;
            if (data.IsEmpty || data.Length > length)
                throw SftpReply.Malformed();
            data.CopyTo(buffer[start..]);
            if (data.Length < length) // A server may return less than was asked, anywhere in the file.
                Request(start + data.Length, length - data.Length);
        }

        return true;

        int Request(int start, int length)
        {
            var read = new SftpRequest(SftpMessage.Read).AddBytes(handle).AddInt64(offset + start);
            requests.Enqueue((start, length, SendAsync(read.AddUInt32((uint)length))));
            return length;
        }
    }

    public async Task WriteAsync(byte[] handle, ReadOnlyMemory<byte> content)
    {
        Queue<Task> writes = [];
        for (long start = 0; start < content.Length; start += ChunkBytes)
        {
            if (writes.Count == Window)
                await writes.Dequeue();
            var chunk = content.Slice((int)start, (int)Math.Min(ChunkBytes, content.Length - start));
            var write = new SftpRequest(SftpMessage.Write).AddBytes(handle).AddInt64(start).AddBytes(chunk.Span);
            writes.Enqueue(CallAsync(write));
        }

        await Task.WhenAll(writes);
    }

    /// <summary>Flushes a file to disk, if the server and its file system can.</summary>
    public async Task SyncAsync(byte[] handle)
    {
        try
        {
            if (session.Supports(Fsync))
                await CallAsync(Extended(Fsync).AddBytes(handle));
        }
        catch (SftpException error) when (error.Status is SftpStatus.Unsupported or SftpStatus.BadMessage)
        {
            // ENOSYS or EINVAL.
        }
    }

    /// <summary>Flushes the entries of a directory to disk, if the server can open one as a file.</summary>
    public async Task SyncDirectoryAsync(string path)
    {
        if (!session.Supports(Fsync))
            return;
        var opening = OpenAsync(path);
        await TryAsync(opening);
        if (opening.IsCompletedSuccessfully)
            await UseAsync(opening, SyncAsync);
    }

    /// <summary>Renames a file. The protocol forbids replacing the target, but not every server obeys.</summary>
    public Task RenameAsync(string from, string to) =>
        CallAsync(new SftpRequest(SftpMessage.Rename).AddText(from).AddText(to));

    /// <summary>Renames a file and replaces the target. False if the server lacks the extension.</summary>
    public async Task<bool> TryReplaceAsync(string from, string to)
    {
        if (!session.Supports(PosixRename))
            return false;
        await CallAsync(Extended(PosixRename).AddText(from).AddText(to));
        return true;
    }

    /// <returns>False if there was no such file.</returns>
    public async Task<bool> RemoveAsync(string path) =>
        (await SendAsync(new SftpRequest(SftpMessage.Remove).AddText(path))).ExpectUnless(
            SftpMessage.Status,
            SftpStatus.NoSuchFile
        )
            is not null;

    /// <summary>Creates a directory unless it exists.</summary>
    public async Task MakeDirectoryAsync(string path, UnixFileMode mode)
    {
        try
        {
            await CallAsync(new SftpRequest(SftpMessage.MakeDirectory).AddText(path).AddMode(mode));
        }
        catch (SftpException)
        {
            if (await StatAsync(path) is null)
                throw;
            return;
        }

        // The server's umask usually clears this bit. Some servers cannot change permissions at all.
        if (mode.HasFlag(UnixFileMode.GroupWrite) && await StatAsync(path) is { Mode: { } actual })
        {
            var shared = mode | ((UnixFileMode)actual & UnixFileMode.SetGroup);
            await TryAsync(CallAsync(new SftpRequest(SftpMessage.SetStat).AddText(path).AddMode(shared)));
        }
    }

    /// <summary>Lists a directory to its end. The attributes of links are their own.</summary>
    public async Task<List<(string Name, SftpAttributes Attributes)>> ListAsync(string path)
    {
        List<(string, SftpAttributes)> entries = [];
        await UseAsync(OpenAsync(new SftpRequest(SftpMessage.OpenDirectory).AddText(path)), ReadAllAsync);

        // OpenSSH omits entries that it cannot examine, so a directory without search permission looks empty.
        if (entries.Count == 0)
            await StatAsync(path + "/.");
        return entries;

        async Task ReadAllAsync(byte[] handle)
        {
            Queue<Task<SftpReply>> requests = [];
            for (var window = 2; ; window = Math.Min(window + 1, DirectoryWindow))
            {
                while (requests.Count < window)
                    requests.Enqueue(SendAsync(new SftpRequest(SftpMessage.ReadDirectory).AddBytes(handle)));
                if ((await requests.Dequeue()).ExpectUnless(SftpMessage.Name, SftpStatus.EndOfFile) is not { } names)
                    return;
                for (var count = names.ReadUInt32(); count > 0; count--)
                {
                    var name = names.ReadText();
                    names.ReadBytes(); // The line for "ls -l".
                    entries.Add((name, names.ReadAttributes()));
                }
            }
        }
    }

    /// <summary>Returns the state of a file system, or null if the server does not tell.</summary>
    public async Task<(double FreeBytes, double TotalBytes, bool IsReadOnly)?> StatFileSystemAsync(string path)
    {
        if (!session.Supports(StatVfs))
            return null;
        if (await SendAsync(Extended(StatVfs).AddText(path)) is not { Type: SftpMessage.ExtendedReply } reply)
            return null;

        // The fields of struct statvfs, in order.
        var fields = Enumerable.Range(0, 10).Select(_ => reply.ReadUInt64()).ToArray();
        var (blockSize, blocks, freeBlocks, inodes, freeInodes, flags) = (
            fields[1],
            fields[2],
            fields[4],
            fields[5],
            fields[7],
            fields[9]
        );
        var free = inodes > 0 && freeInodes == 0 ? 0 : (double)blockSize * freeBlocks;
        return (free, (double)blockSize * blocks, (flags & 1) != 0);
    }

    /// <summary>Works with a handle that was opened for reading, and releases it.</summary>
    public async Task UseAsync(Task<byte[]> opening, Func<byte[], Task> work)
    {
        var handle = await opening;
        try
        {
            await work(handle);
        }
        finally
        {
            Release(handle);
        }
    }

    private static SftpRequest Extended(string name) => new SftpRequest(SftpMessage.Extended).AddText(name);

    private static async Task TryAsync(Task optional)
    {
        try
        {
            await optional;
        }
        catch (SftpException)
        {
            // The vault works without it.
        }
    }

    private async Task<byte[]> OpenAsync(SftpRequest request)
    {
        if (handles is not null)
            await handles.WaitAsync(cancellationToken);
        var opening = RequestAsync();
        try
        {
            return await opening.WaitAsync(cancellationToken);
        }
        catch (OperationCanceledException)
        {
            _ = ReleaseLaterAsync();
            throw;
        }

        async Task ReleaseLaterAsync() => Release(await opening);

        async Task<byte[]> RequestAsync()
        {
            try
            {
                return (await session.SendAsync(request)).Expect(SftpMessage.Handle).ReadBytes().ToArray();
            }
            catch
            {
                handles?.Release();
                throw;
            }
        }
    }

    private async Task FreeAfterAsync(Task closing)
    {
        await Task.WhenAny(closing);
        handles?.Release();
    }

    private async Task CallAsync(SftpRequest request) => (await SendAsync(request)).Expect(SftpMessage.Status);

    private Task<SftpReply> SendAsync(SftpRequest request) => session.SendAsync(request).WaitAsync(cancellationToken);
}
