using Holdfast.Linux.Accounts;
using Holdfast.Linux.Native;

namespace Holdfast.Agent.Jobs;

/// <summary>
/// A worker's standard input as a named pipe, so that the agent after this one finds it again: the worker, and whoever writes, open it for both directions, and it has no end
/// of file when an agent goes.
/// </summary>
internal sealed class WorkerPipe : IDisposable
{
    /// <summary>How much may be written before anybody reads.</summary>
    public const int Capacity = 1024 * 1024; // What the kernel lets anybody have unless told otherwise.

    private const int SetPipeSize = 1031; // F_SETPIPE_SZ

    private readonly FileStream _stream;

    private WorkerPipe(FileStream stream) => _stream = stream;

    /// <summary>Makes a pipe that only this account may open.</summary>
    public static WorkerPipe Create(string path, Account account)
    {
        File.Delete(path);
        if (LibC.mkfifo(path, 0x180 /* 0600 */) != 0) throw Errno.Failure($"Cannot make {path}");
        if (Environment.IsPrivilegedProcess) account.Give(path);
        return Open(path);
    }

    /// <summary>Opens the pipe of a worker that runs. If nobody had it open, what was in it is gone, and so is its size.</summary>
    public static WorkerPipe Open(string path)
    {
        var pipe = new WorkerPipe(new FileStream(path, FileMode.Open, System.IO.FileAccess.ReadWrite, FileShare.ReadWrite, bufferSize: 0));
        if (LibC.fcntl((int)pipe._stream.SafeFileHandle.DangerousGetHandle(), SetPipeSize, Capacity) >= 0) return pipe;
        pipe.Dispose();
        throw Errno.Failure($"Cannot enlarge {path}");
    }

    /// <summary>Writes a line. What is written before anybody reads must fit into the pipe.</summary>
    public void WriteLine(byte[] json) => _stream.Write([.. json, (byte)'\n']);

    /// <inheritdoc/>
    public void Dispose() => _stream.Dispose();
}
