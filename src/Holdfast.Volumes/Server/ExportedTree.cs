using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;
using Holdfast.Volumes.Protocol;
using static Holdfast.Linux.Fuse.BackingHandle;

namespace Holdfast.Volumes.Server;

/// <summary>Translates between file IDs and descriptors, without memory for any file.</summary>
/// <remarks>
/// A kernel file handle can name any inode of the file system. Only files that were reached from the root are signed,
/// and only signed handles are opened.
/// </remarks>
internal sealed unsafe class ExportedTree
{
    private const int MaxHandleBytes = 14;
    private const int HandleHeaderBytes = 8;
    private const int MaxPathBytes = 4096;

    // Setting a key up costs more than a signature, and a lookup needs two.
    [ThreadStatic]
    private static (byte[] Key, IncrementalHash? Hash) _signer;

    private readonly BackingHandle _root;
    private readonly byte[] _key;

    public ExportedTree(BackingHandle root, byte[] key)
    {
        (_root, _key) = (root, key);
        Root = Identify(root);
    }

    /// <summary>Gets the name of the state directory, with a final zero.</summary>
    public static byte[] StateName { get; } = Encoding.ASCII.GetBytes($"{VolumeServer.StateDirectory}\0");

    public FileId Root { get; }

    /// <summary>Clients call the root zero.</summary>
    public FileId ForClient(FileId file) => file == Root ? default : file;

    public bool IsHidden(FileId directory, ReadOnlySpan<byte> terminatedName) =>
        directory == Root && terminatedName.StartsWith(StateName);

    public FileId Identify(BackingHandle file)
    {
        var handle = stackalloc byte[HandleHeaderBytes + MaxHandleBytes];
        var header = (int*)handle; // struct file_handle: length, type, bytes.
        header[0] = MaxHandleBytes;
        byte empty = 0;
        int mount;
        Check(LibC.name_to_handle_at(file.Number, &empty, handle, &mount, LibC.AtEmptyPath));

        Span<byte> packed = stackalloc byte[16];
        (packed[0], packed[1]) = ((byte)header[0], checked((byte)header[1]));
        new ReadOnlySpan<byte>(handle + HandleHeaderBytes, header[0]).CopyTo(packed[2..]);
        return new(MemoryMarshal.Read<ulong>(packed), MemoryMarshal.Read<ulong>(packed[8..]), Sign(packed));
    }

    /// <summary>Opens a file as a path. A deleted file fails with ESTALE.</summary>
    public BackingHandle Locate(FileId file)
    {
        var packed = MemoryMarshal.AsBytes(new ReadOnlySpan<FileId>(in file))[..16];
        if (Sign(packed) != file.Signature)
            throw new FuseException(Errno.Stale);

        var handle = stackalloc byte[HandleHeaderBytes + MaxHandleBytes];
        var header = (int*)handle;
        (header[0], header[1]) = (packed[0], packed[1]);
        packed[2..].CopyTo(new(handle + HandleHeaderBytes, MaxHandleBytes));
        return new(LibC.open_by_handle_at(_root.Number, handle, LibC.PathOnly | LibC.CloseOnExec));
    }

    /// <summary>Opens a regular file. A device file would lead out of the volume, and a FIFO would block.</summary>
    public BackingHandle OpenFile(FileId file, int access)
    {
        using var located = Locate(file);
        return located.Stat().IsRegularFile
            ? located.Reopen(access | LibC.NoAccessTime)
            : throw new FuseException(Errno.InvalidArgument);
    }

    /// <summary>Returns the path of a directory below the root. A deleted one fails with ESTALE.</summary>
    public byte[] PathOf(BackingHandle directory)
    {
        byte[] prefix = [.. AbsolutePathOf(_root).AsSpan().TrimEnd((byte)'/'), (byte)'/'];
        var path = AbsolutePathOf(directory);
        return directory.Stat().Links > 0 && path.AsSpan().StartsWith(prefix)
            ? path[prefix.Length..]
            : throw new FuseException(Errno.Stale);
    }

    private static byte[] AbsolutePathOf(BackingHandle file)
    {
        var path = stackalloc byte[MaxPathBytes];
        fixed (byte* link = file.Path)
        {
            var length = (int)Check(LibC.readlinkat(LibC.AtCurrentDirectory, link, path, MaxPathBytes));
            return new ReadOnlySpan<byte>(path, length).ToArray();
        }
    }

    private ulong Sign(ReadOnlySpan<byte> handle)
    {
        Span<byte> signature = stackalloc byte[HMACSHA256.HashSizeInBytes];
        if (_signer.Hash is null || _signer.Key != _key)
        {
            _signer.Hash?.Dispose();
            _signer = (_key, IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, _key));
        }

        _signer.Hash.AppendData(handle);
        _signer.Hash.GetHashAndReset(signature);
        return BinaryPrimitives.ReadUInt64LittleEndian(signature);
    }
}
