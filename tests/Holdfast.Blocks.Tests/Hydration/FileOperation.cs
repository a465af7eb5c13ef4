using System.IO.MemoryMappedFiles;
using Holdfast.Linux.Files;
using Holdfast.Linux.Native;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Blocks.Tests.Hydration;

internal enum OperationKind
{
    Write,
    WriteSynchronous,
    WriteMapped,
    Truncate,
    PunchHole,
    Allocate,
    Rename,
    Link,
    Delete,
}

/// <summary>A random change that can be applied to several directories.</summary>
internal sealed record FileOperation(OperationKind Kind, string Name, string OtherName, long Offset, byte[] Data)
{
    private const int Synchronous = 0x101000;

    public static FileOperation Choose(Random random, string directory, int names)
    {
        var (name, other) = ($"f{random.Next(names)}", $"f{random.Next(names)}");
        var file = new FileInfo(Path.Join(directory, name));
        var kind = (OperationKind)random.Next(random.Next(3) == 0 ? 9 : 6);
        var size = file.Exists ? file.Length : 0;
        var data = InstantLab.Bytes(random, 1 + random.Next(random.Next(6) == 0 ? 1_500_000 : 9000));
        var offset = random.Next(12) == 0 ? 0 : random.NextInt64(size + 300_000);
        var isPossible = kind switch
        {
            OperationKind.WriteMapped => offset + data.Length <= size,
            OperationKind.Rename => name != other,
            OperationKind.Link => !File.Exists(Path.Join(directory, other)),
            _ => true,
        };
        return new(file.Exists && isPossible ? kind : OperationKind.Write, name, other, offset, data);
    }

    /// <param name="flush">Whether to make the change durable, as a careful program would.</param>
    public void Apply(string directory, bool flush)
    {
        var (path, other) = (Path.Join(directory, Name), Path.Join(directory, OtherName));
        var changesNames = Kind >= OperationKind.Rename || !File.Exists(path);
        if (Kind == OperationKind.Rename)
            File.Move(path, other, overwrite: true);
        else if (Kind == OperationKind.Link)
            Assert.Equal(0, LibC.link(path, other));
        else if (Kind == OperationKind.Delete)
            File.Delete(path);
        else
            ChangeContent(path, flush);
        if (flush && changesNames)
            DurableFolder.Sync(directory);
    }

    public override string ToString() => $"{Kind} {Name} {OtherName} {Offset}+{Data.Length}";

    private static int Check(int result) => result >= 0 ? result : throw new IOException(Errno.Failure("call").Message);

    private void ChangeContent(string path, bool flush)
    {
        var isSynchronous = Kind == OperationKind.WriteSynchronous && flush;
        var flags = LibC.ReadWrite | LibC.Create | LibC.CloseOnExec | (isSynchronous ? Synchronous : 0);
        var fd = Check(LibC.open(path, flags, 0b110_100_100));
        using var file = new SafeFileHandle(fd, ownsHandle: true);
        if (Kind == OperationKind.Truncate)
            RandomAccess.SetLength(file, Offset);
        else if (Kind is OperationKind.PunchHole or OperationKind.Allocate)
            Check(LibC.fallocate(fd, Kind == OperationKind.Allocate ? 0 : 3, Offset, Data.Length));
        else if (Kind == OperationKind.WriteMapped)
            WriteMapped(file);
        else
            RandomAccess.Write(file, Data, Offset);
        if (Kind == OperationKind.WriteMapped || (flush && !isSynchronous))
            Check(LibC.fdatasync(fd));
    }

    private void WriteMapped(SafeFileHandle file)
    {
        using var map = MemoryMappedFile.CreateFromFile(file, null, 0, MemoryMappedFileAccess.ReadWrite, default, true);
        using var view = map.CreateViewStream(Offset, Data.Length);
        view.Write(Data);
    }
}
